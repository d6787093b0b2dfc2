#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "base/event.h"
#include "base/report.h"
#include "etcd/etcd.h"
#include "etcd/health.h"
#include "host/clock.h"

namespace kcluster {

enum class QuorumLoss { refused, allowed };

/// The member of that name or id. Throws Error (exit usage) for one that is not listed, with the
/// nearest name, and for a name that several have.
EtcdMember find_member(const std::vector<EtcdMember>& members, const std::string& name_or_id);

/// Asks until the member is gone: etcd refuses for some seconds after another one has reconnected.
/// After a lost response it checks the list, and does not send the request again blindly.
void await_removal(const EtcdMember& member, Millis limit, Etcd& etcd, const Clock& clock);

/// Removes the member, unless the others would not have quorum. The last voter is never removed.
void remove_member(const std::string& name_or_id, QuorumLoss loss, Etcd& etcd, const Clock& clock,
                   Report& report);

/// Makes the member lead; without a name the sound voter with the newest data. Nothing to do: it
/// leads already.
void move_leader(const std::optional<std::string>& to, Etcd& etcd, Report& report);


/// Drops the history before that revision; 0: before the newest.
void compact_history(std::int64_t revision, Etcd& etcd, Report& report);

enum class Corrupt { kept, disarmed };

/// Disarms all alarms, CORRUPT only on demand: such a member would count again with false data.
/// Throws Error when one is raised again at once.
void disarm_alarms(Corrupt corrupt, Etcd& etcd, Report& report);

}  // namespace kcluster
