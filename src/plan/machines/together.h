#pragma once
#include <string>
#include <vector>

#include "base/finding.h"
#include "plan/machines/survey.h"

/// Which of a new cluster's control planes start together; phases/init/together.h says how they do.
namespace kcluster {

/// Fewer control planes have no quorum while one of them fails to start, so they start in turn.
inline constexpr std::size_t kFewestTogether = 3;

/// Sets the survey's initial control planes: those that a machine has recorded; for a new cluster
/// with its own etcd and at least three control planes, all of them. With two, the loss of either
/// would leave the other without a quorum. Until the cluster exists, the first is the leader.
void choose_initial_control_planes(const MachinesFile& file, Survey& survey);

/// Whether the two functions below depend on Survey::etcd_members, which costs a query.
bool needs_etcd_members(const Survey& survey);

/// Whether the machine's control plane has yet to be started as one of them, before it joins.
bool starts_with_the_first(const Survey& survey, const SeenMachine& machine);

/// Those of them that left the file before they had joined, but still count for etcd's quorum.
std::vector<std::string> abandoned_members(const MachinesFile& file, const Survey& survey);

std::vector<Finding> abandoned_member_faults(const MachinesFile& file, const Survey& survey,
                                             const ApplyChoices& choices);

}  // namespace kcluster
