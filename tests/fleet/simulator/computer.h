#pragma once
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/json.h"
#include "cri/cri.h"
#include "host/clock.h"
#include "host/memory_files.h"
#include "host/system.h"

namespace kcluster::simulated {

struct Site;
class Datastore;
using Words = std::vector<std::string>;

inline constexpr const char* kCachedProgram = "/var/cache/kcluster/kcluster";
inline constexpr long kAgentPid = 1;
/// The content of a kcluster program on a simulated disk is its version.
inline constexpr const char* kOwnBuild = "v" KCLUSTER_VERSION;

inline constexpr const char* kEtcdLog = "/var/log/etcd.log";

struct StaticPod {
  std::string text;  ///< of its manifest
  Json manifest;
  Words command;
  Container container;
  Time ready;

  std::string flag(const std::string& name) const;
};

/// What a kubelet has read when it started.
struct Kubelet {
  std::string version, node, server;
  Time since;
  bool registered = false;
};

/// A machine with systemd, a container runtime and a kubelet that runs its static pods. Whoever
/// touches it holds the site's mutex, except for its files, its system and its runtime.
class Computer {
 public:
  Computer(Site& its_site, std::string its_name, std::string its_address);

  /// Lets the kubelet and the recovery timer (node/rest.h) act on what has changed.
  void reconcile();
  /// nullptr until that static pod is ready.
  const StaticPod* serving(const std::string& component) const;
  /// Ends that static pod's container. A running kubelet starts another.
  void stop(const std::string& component);

  /// CRI-O's machines have a pod whose removal needs the API, as with Calico.
  void remove_network_pod();
  bool has_crio() const { return runtime_version.starts_with("cri-o"); }

  /// As a fault: it stays off until boot().
  void lose_power();
  void reboot();
  void boot();
  bool is_up();

  /// Any program but kcluster.
  Outcome execute(const Words& argv);
  /// All that was ever done to its files and units, in words.
  Words changes() const;
  /// The build that an agent would run as.
  std::string agent_program() const;

  Site& site;
  const std::string name, address;
  std::uint64_t disk_bytes = 0;  ///< 0: large enough
  bool lacks_libcurl = false;
  bool drops_pod_packets = false;  ///< as a cloud does with those for this machine
  std::set<std::string> pod_packet_senders;
  const std::unique_ptr<Files> files;
  const std::unique_ptr<System> system;
  const std::shared_ptr<Cri> runtime;

  std::string kubelet_package;  ///< the installed version
  std::string own_kubelet;      ///< the version of one that belongs to no package, and runs instead
  std::string broken_kubelet;   ///< a version that does not start here
  std::int64_t etcd_free_bytes = 0;
  std::string runtime_version = "containerd://2.2.0", previous_runtime_version;
  bool has_network_pod = false;
  bool has_operator = false;  ///< a container that restarts whenever an API server stops
  Words history;              ///< each start of its kubelet, end of a pod and change of its runtime
  std::optional<Kubelet> kubelet;
  Time kubelet_stopped;
  Json node_patch = Json::object();       ///< a merge patch for what its kubelet reports
  std::map<std::string, StaticPod> pods;  ///< by component
  std::set<std::string> locks, images;
  unsigned boots = 0;              ///< connections and locks end when it changes
  Datastore* datastore = nullptr;  ///< of its running etcd
  std::uint64_t member = 0;        ///< likewise
  Words etcd_cas;                  ///< the pins of those that it trusted at its start

 private:
  void change_runtime(const Words& argv);
  void wipe_pods();
  void start_kubelet(Time since);
  void start_pod(const std::string& component, const std::string& text);
  void power_off();

  std::optional<Time> off_until_;
  std::string last_kubelet_;  ///< the version that ran last
};

}  // namespace kcluster::simulated
