#pragma once
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"
#include "workloads/pods.h"

/// Whether the workloads of a node are as ready as they were before its maintenance.
namespace kcluster {

/// How many pods of each workload are ready. Of a DaemonSet, only the node's own pod counts.
using ReadyCounts = std::map<WorkloadId, std::size_t>;

std::vector<Json> pods_on(const std::string& node, const Client& api);

/// Of the workloads that have a ready pod on the node.
ReadyCounts count_ready(const std::string& node, const Client& api);

/// What an earlier drain has noted in the Node's annotation kReadyBefore.
ReadyCounts noted_counts(const Json& node);
/// Writes that annotation, or removes it if there are no counts.
void note_counts(const ReadyCounts& counts, Json& node);
/// Keeps the higher count of each workload.
void merge_counts(const ReadyCounts& more, ReadyCounts& counts);

/// `open`: its maintenance is over. `closed`: it is being removed, so its DaemonSets do not count.
/// Pods without a place count only for an open node that its user has not cordoned.
enum class NodeState { open, closed };

/// The first workload that has fewer ready pods than `before`, with the reason; nullopt: none has.
/// One that was scaled down or deleted since then is only held to its present size.
std::optional<std::string> missing_replica(const ReadyCounts& before, const std::string& node,
                                           NodeState state, const Client& api);

/// Evicts pods, but not the last ready one of a workload while another is on its way. Drains that
/// run at the same time share one guard.
class ReplicaGuard {
 public:
  /// Their missing replicas are waited for, however long they have been missing.
  void expect(const ReadyCounts& counts);

  struct Refused {
    std::string why;
    bool is_last_replica = false;  ///< else the API server has refused
  };
  /// nullopt: the pod is evicted. Throws as evict() in kube/eviction.h.
  std::optional<Refused> evict(const Json& pod, Client& api, Time now);

 private:
  std::mutex turn_;
  ReadyCounts expected_;
};

}  // namespace kcluster
