#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "base/finding.h"
#include "phases/restore/workflow.h"
#include "ports/ports.h"

namespace kcluster {

/// After etcd has lost its quorum, a member that is left usually has newer data than any backup.

/// etcd's members, as this control plane knows them.
struct KnownMembers {
  std::vector<std::string> all, responding;  ///< names
  bool has_quorum = false;
  std::vector<std::string> late = {};  ///< voting members that timed out: busy, or switched off
  std::size_t lacking = 0;             ///< how many more have to respond for a quorum

  /// Whether no quorum was seen, but the late members would make one.
  bool may_have_quorum() const { return lacking > 0 && late.size() >= lacking; }
};

/// "it could not be checked: …", with a remedy that changes nothing. A warning.
Finding unchecked_quorum(const KnownMembers& known);
/// Throws that as Error if etcd may have its quorum.
void refuse_unchecked_quorum(const KnownMembers& known);

/// From the running etcd, else from the member's database. Throws Error if neither tells.
KnownMembers known_members(const Ports& ports);

/// Of this member's own data, whether etcd runs or not.
std::int64_t member_revision(const Ports& ports);

/// Copies this member's database, and verifies the copy; its revision. Without a quorum nothing
/// writes to it, whether etcd runs or not.
std::int64_t copy_member_database(const Path& copy, Ports& ports);

/// `etcd restore --from-member`: this member goes on alone, with its own data.
void restore_from_member(const RestoreOptions& wanted, const Confirm& confirm, Runner& runner);

}  // namespace kcluster
