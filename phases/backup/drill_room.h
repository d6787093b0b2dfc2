#pragma once
#include "host/oom_score.h"
#include "phases/backup/copy/failures.h"
#include "phases/backup/drill.h"

/// What a drill needs before its etcd starts.
namespace kcluster {

/// A command that somebody waits for needs the room of a drill.
class RoomIsWanted : public CopyStopped {
 public:
  RoomIsWanted() : CopyStopped("another command needs a copy of a backup") {}
};

/// The one owner of a copy's decrypted data and keys: all of them lie in its directory. That is
/// removed with this object, by a sweeper if the process is killed, and by the next drill after a
/// power cut. Meanwhile this process and its children are the first to go if memory runs out.
class DrillRoom {
 public:
  /// A node has the memory for one copy. A drill, which a timer may have started, gives way to other
  /// commands, and waits for them.
  enum class Turn { gives_way, keeps_room };

  /// Throws Error when another of its kind is under way there, and for a folder that is someone
  /// else's.
  DrillRoom(const Path& work_folder, const Ports& ports, Turn turn = Turn::keeps_room);
  DrillRoom(const DrillRoom&) = delete;
  DrillRoom& operator=(const DrillRoom&) = delete;
  ~DrillRoom();

  const Path& path() const { return path_; }
  Path data() const { return path_ / "data"; }
  Path log() const { return path_ / "etcd.log"; }
  Path binary() const { return path_ / "etcd"; }
  std::string client_url() const { return "unix://" + (path_ / "client.sock").string(); }
  std::string peer_url() const { return "unix://" + (path_ / "peer.sock").string(); }

  /// Throws Error unless a database of that size, two logs of etcd's and some more fit.
  void need_space(std::uint64_t size) const;
  /// Throws RoomIsWanted.
  void give_way_if_asked() const;
  void remove();

 private:
  void take_lock(const Ports& ports);

  Files& files_;
  Path path_;
  Turn turn_;
  std::unique_ptr<HeldLock> held_;
  std::optional<HighestOomScore> oom_score_;
  bool there_ = true;
};

/// An etcd that can be run.
struct FoundEtcd {
  std::string binary, version;  ///< "3.6.16"
  std::string words;            ///< where it came from, for the user
};

/// The one that the plan names, else a copy of the program that this node's etcd runs: a pod of its
/// own would be killed by the kubelet, which ends every pod that it does not know.
FoundEtcd find_etcd(const DrillPlan& plan, const DrillRoom& room, const Ports& ports);

}  // namespace kcluster
