#pragma once
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "etcd/memory_etcd.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "http/memory_http.h"
#include "tests/support/mortal_files.h"
#include "workflow/runner.h"

namespace kcluster {

/// A cluster with one control plane, in memory, on which whole commands run. Its API server and
/// etcd run while their manifests are in place; etcd keeps its data in its data directory, and the
/// API server only reads Secrets for which its configuration has the key.
class SimulatedCluster {
 public:
  using Command = std::function<void(Runner&)>;

  /// The machine has it too, so the node can move there.
  static constexpr const char* kSpareAddress = "192.168.2.30";

  /// As `kcluster init` leaves it.
  SimulatedCluster();
  /// Goes on from where `parent` is, which has to outlive it and stay as it is.
  explicit SimulatedCluster(const SimulatedCluster* parent);
  /// A machine without a cluster, which has nothing of `lost` but its file `backup`.
  SimulatedCluster(const SimulatedCluster& lost, const std::string& backup, const std::string& host,
                   const std::string& address);

  /// Runs a command in a process that dies with its Life. Returns its report.
  Report run(const std::string& name, const Command& command,
             const std::shared_ptr<Life>& life = std::make_shared<Life>(~0u));
  std::shared_ptr<Http> api();

  MemoryFiles files;
  Files* disk = &files;  ///< as commands see them
  MemorySystem system;
  MemoryClock clock;
  std::vector<Event> warnings;  ///< of the last command
  /// The UID of kube-system as etcd stores it, which tells one cluster from another; "": none.
  std::string stored_identity = "this-one";
  /// The command lines of the containers' processes, by component; other processes are not known.
  std::map<std::string, std::vector<std::string>> processes;
  /// The runtime does not answer while this file exists.
  std::string breaks_runtime;

 private:
  struct Data {
    std::map<std::string, Json> objects;         ///< by API path
    std::map<std::string, std::string> secrets;  ///< how each is encrypted, by API path
  };
  class ApiServer;
  class EtcdServer;
  class Runtime;

  std::string save_database();
  void load_database();
  void serve(const Data& data);
  void store_identity();
  /// Stops or starts etcd, as its manifest says.
  bool etcd_runs();
  void stop_etcd();
  /// As the kubelet does once the API answers.
  void register_node();
  std::string node_name() const;
  void require_api_server();
  /// The form in which the API server writes, then the others that it reads.
  std::vector<std::string> known_forms() const;
  void remember(const std::string& path, const std::string& form);

  Data data_;
  std::vector<Data> saved_;  ///< a database file holds its index here
  bool etcd_running_ = true;
  std::map<std::int64_t, std::uint32_t> hash_kv_;  ///< by revision
  std::shared_ptr<MemoryHttp> store_;
  std::shared_ptr<MemoryEtcd> etcd_;
  std::shared_ptr<Cri> runtime_;
  std::recursive_mutex mutex_;  ///< pods are stopped, and objects written, side by side
};

}  // namespace kcluster
