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

/// A member's database together with the writes that are only in its log, as after a crash.
struct MemberData {
  std::int64_t revision = 0;
  std::int64_t replayed = 0;  ///< the writes that come from the log
  std::string log_fault;      ///< why later ones are missing; "": none are
};

/// A sentence on what a restore of that data gets from the log, and what it loses.
std::string member_data_text(const MemberData& data);

/// Of this member's own data, whether etcd runs or not.
std::int64_t member_revision(const Ports& ports);

/// Copies this member's database, adds the writes of its log, and verifies the copy. Without a
/// quorum nothing writes to either, whether etcd runs or not.
MemberData copy_member_database(const Path& copy, Ports& ports);

/// `etcd restore --from-member`: this member goes on alone, with its own data.
void restore_from_member(const RestoreOptions& wanted, const Confirm& confirm, Runner& runner);

}  // namespace kcluster
