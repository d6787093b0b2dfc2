#include "phases/restore/pod_addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/net.h"
#include "host/await.h"
#include "host/rfc3339.h"
#include "kube/node_network.h"
#include "kubernetes/paths.h"
#include "phases/backup/backup_names.h"
#include "phases/network/bridge.h"
#include "phases/restore/notes.h"
#include "status/cluster_faults.h"

namespace kcluster {
namespace {

constexpr Seconds kBetweenScans{5};

/// With host-local, which flannel uses too, each node hands out its range and keeps the record.
bool allocates_on_nodes(const Files& files, const Client& api) {
  const auto names = cni_configurations(files);
  if (names.empty()) return bridge_wanted(api);
  const auto text = files.read(Path(paths::cni_config).parent_path() / names.front()).value_or("");
  return text.find("\"host-local\"") != std::string::npos ||
         text.find("\"flannel\"") != std::string::npos;
}

class AddressScan {
 public:
  AddressScan(std::string restore_id, BuiltNote built, Client& api, const Tell& sink)
      : restore_id_(std::move(restore_id)), built_(std::move(built)), api_(api), sink_(sink) {}

  /// Whether the pod got its address before the restore, but after the backup.
  bool has_moved(const Json& pod) const {
    const auto before = built_.pod_addresses.find(string_in(pod, "/metadata/uid"));
    if (before == built_.pod_addresses.end() || before->second == string_in(pod, "/status/podIP"))
      return false;
    const auto is_older = [this](const Json& object, const char* pointer) {
      const auto time = parse_time(string_in(object, pointer));
      return time && time_stamp(*time) < restore_id_;
    };
    const auto& containers = list_in(pod, "/status/containerStatuses");
    return std::any_of(containers.begin(), containers.end(), [&](const Json& each) {
      return is_older(each, "/state/running/startedAt") ||
             (value_in(each, "/restartCount") > 0 &&
              is_older(each, "/lastState/terminated/startedAt"));
    });
  }

  void run(const std::function<bool(const Json& pod)>& is_wrong) {
    std::vector<Json> wrong;
    api_.for_each("/api/v1/pods?fieldSelector=status.phase%3DRunning", [&](const Json& pod) {
      if (has_own_address(pod) && is_wrong(pod) &&
          handled_.insert(string_in(pod, "/metadata/uid")).second)
        wrong.push_back(pod);
    });
    for (const auto& pod : wrong) recreate(pod);
  }

 private:
  void recreate(const Json& pod) {
    const auto space = string_in(pod, "/metadata/namespace");
    const auto name = string_in(pod, "/metadata/name");
    const auto why =
        fmt::format("another pod may get its address {}, which the backup does not know",
                    string_in(pod, "/status/podIP"));
    const auto path = fmt::format("/api/v1/namespaces/{}/pods/{}", space, name);
    const auto subject = fmt::format("pod {}/{}", space, name);
    if (list_in(pod, "/metadata/ownerReferences").empty())
      return tell(sink_, {Event::Kind::warning, subject,
                          why + "; it has no controller, so delete it and create it again"});
    const auto deleted = attempt([&] { return api_.remove(path); });
    tell(sink_, {deleted ? Event::Kind::notice : Event::Kind::warning, subject,
                 deleted ? "recreated, because " + why : why + ", so delete it: " + deleted.why});
  }

  std::string restore_id_;
  BuiltNote built_;
  Client& api_;
  const Tell& sink_;
  std::set<std::string> handled_;
};

/// False if its Node has no range, or the pod's address is in one of them.
bool is_outside_node_range(const Json& pod, const std::map<std::string, BridgeNode>& nodes) {
  const auto node = nodes.find(string_in(pod, "/spec/nodeName"));
  const auto address = parse_ip(string_in(pod, "/status/podIP"));
  return node != nodes.end() && address && !node->second.pods.empty() &&
         std::ranges::none_of(node->second.pods,
                              [&](const Cidr& range) { return range.contains(*address); });
}

}  // namespace

void recreate_misaddressed_pods(const std::string& restore_id, Millis window, const Files& files,
                                Client& api, const Clock& clock, const Tell& sink) {
  auto built = read_built(restore_id, files);
  if (!built || built->pod_addresses.empty()) return;
  AddressScan scan(restore_id, *std::move(built), api, sink);
  if (allocates_on_nodes(files, api)) {
    if (!bridge_wanted(api)) return;
    const auto nodes = read_bridge_cluster(api).nodes;
    return scan.run([&](const Json& pod) { return is_outside_node_range(pod, nodes); });
  }
  for (auto waited = Millis(0); waited < window; waited += kBetweenScans) {
    pause(clock, kBetweenScans);
    scan.run([&](const Json& pod) { return scan.has_moved(pod); });
  }
}

}  // namespace kcluster
