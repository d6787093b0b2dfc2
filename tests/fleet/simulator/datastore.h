#pragma once
#include <map>
#include <memory>
#include <string>

#include "etcd/memory_etcd.h"
#include "tests/fleet/simulator/computer.h"
#include "tests/fleet/simulator/objects.h"

namespace kcluster::simulated {

/// What an etcd cluster has stored.
struct StoredState {
  ObjectStore objects;
  Time daemon_status_due;
  std::map<std::string, std::string> secret_forms;  ///< how each is encrypted, by its key
};

/// One etcd cluster. Its members share one copy of the data.
class Datastore : public StoredState {
 public:
  explicit Datastore(Site& site) : site_(site) {}

  /// Also elects a leader, or finds that there can be none.
  bool has_quorum();
  /// As of the last has_quorum().
  bool includes(const Computer& computer) const;
  /// Its data stay in its database file. If kcluster does it and it costs a quorum that the cluster
  /// could have kept, the site notes an incident.
  void stop_member(Computer& computer, bool by_kcluster);
  /// Brings the keys and the revision of `etcd` up to date.
  void publish();
  /// A real database file. It names its entry in the site's `saved`.
  std::string save();

  MemoryEtcd etcd;
  std::map<std::int64_t, std::uint32_t> hashes;  ///< HashKV, by revision

 private:
  /// The largest group of running members that trust one CA.
  std::set<std::uint64_t> connected_members() const;
  void save_to_disk(Computer& computer);

  Site& site_;
};

/// Finds or creates the cluster of that machine's etcd, by its data directory or its flags.
void start_etcd(Computer& computer);

/// A client on that machine.
std::shared_ptr<Etcd> open_etcd(Computer& from, const EtcdAccess& access);

}  // namespace kcluster::simulated
