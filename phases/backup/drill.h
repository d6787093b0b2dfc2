#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/event.h"
#include "cri/cri.h"
#include "etcd/etcd.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "phases/backup/copy/stored_kinds.h"
#include "ports/ports.h"
#include "snapshot/resources.h"
#include "snapshot/verify.h"

namespace kcluster {

class DrillRoom;

/// A restore for trial.
struct DrillPlan {
  std::string name;  ///< of the backup, for Errors
  Digest digest = Digest::required;
  Path work_folder;    ///< must be there; a folder in it is made, 0700, and is gone afterwards
  std::string binary;  ///< an etcd; "": the one that runs on this node
  std::vector<std::string> cri_sockets;  ///< where that one is looked for
  /// Runs after the comparison, while that etcd still does.
  std::function<void(const DrillRoom& room, Program& etcd)> use = {};
  /// Runs once it has stopped, while its data is still there.
  std::function<void(const DrillRoom& room)> use_data = {};
};

/// What was compared: the backup's own pages beside a running etcd.
struct DrillSeen {
  SnapshotReport snapshot;
  std::string etcd, version;         ///< where the etcd came from; "3.6.16"
  std::uint32_t hash_kv = 0;         ///< of the file, for an etcd compacted as this one
  EtcdHash hash;                     ///< of the etcd at the file's revision
  ResourceCounts file, etcd_counts;  ///< living keys; the second by the prefixes of the first
  std::vector<std::string> alarms;   ///< "NOSPACE", as etcd tells them
  /// What is not the same, or stands in the way of a restore, in sentences; empty: the backup is
  /// one.
  std::vector<std::string> faults;
  std::vector<std::string> warnings;
  /// How many of the faults are kinds that the API server cannot read, in data that is complete.
  std::size_t unreadable_kinds = 0;
  std::optional<ObjectsRead> read = {};  ///< nullopt: no API server has run on it

  bool has_read_everything() const {
    return read && read->unreadable.empty() && read->not_checked.empty();
  }
};

/// Restores the snapshot into a scratch folder and starts an etcd on it that speaks over a socket
/// in that folder alone, without privileges, then compares. Nothing of it is left, whatever
/// happens: what a killed one left goes first. Throws Error for a damaged snapshot, for one of a
/// newer etcd, for an etcd that does not start, and while another drill is under way in that
/// folder. It gives way to any other command that needs the folder, and then starts again.
DrillSeen drill(const DrillPlan& plan, const FileBytes& snapshot, const Ports& ports,
                const Advance& pace);

/// The same in a room that the caller has made, and keeps.
DrillSeen drill(const DrillPlan& plan, const FileBytes& snapshot, DrillRoom& room,
                const Ports& ports, const Advance& pace);

/// Starts an etcd on the room's data, and waits until it serves. `flags` come before its own.
std::unique_ptr<Program> start_drill_etcd(const std::string& binary,
                                          const std::vector<std::string>& flags,
                                          const DrillRoom& room, const Ports& ports);

/// A client of that etcd.
std::shared_ptr<Etcd> etcd_in(const DrillRoom& room, const Ports& ports);
/// Throws as throw_program_ended() does if that etcd has ended.
void require_etcd_running(Program& etcd, const DrillRoom& room, const Files& files);

/// Fills `faults` and `warnings` from what was seen.
void judge_drill(DrillSeen& seen);

}  // namespace kcluster
