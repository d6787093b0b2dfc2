#include "tests/fleet/simulator/daemon_sets.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/yaml.h"
#include "host/rfc3339.h"
#include "kubernetes/readiness.h"
#include "tests/fleet/simulator/controllers.h"
#include "tests/fleet/simulator/site.h"

namespace kcluster::simulated {
namespace {

constexpr Seconds kReportDelay{10};
constexpr const char* kSystem = "/namespaces/kube-system/";

std::string path_of_pod(const std::string& daemons, const Computer& computer) {
  return fmt::format("/api/v1{}pods/{}-{}", kSystem, daemons, computer.name);
}

std::string container_of(const std::string& daemons, const Computer& computer) {
  return fmt::format("{}-{}", path_of_pod(daemons, computer), computer.boots);
}

class DaemonSet {
 public:
  DaemonSet(Json object, Datastore& store, Site& site)
      : object_(std::move(object)),
        name_(string_in(object_, "/metadata/name")),
        hash_(std::to_string(std::hash<Json>()(value_in(object_, "/spec/template")))),
        store_(store),
        site_(site) {}

  void reconcile() {
    note_revision();
    std::vector<Computer*> unsettled;
    std::size_t nodes = 0;
    for (auto& [address, computer] : site_.computers) {
      if (!store_.objects.by_key.contains("/registry/minions/" + computer.name)) continue;
      ++nodes;
      if (!is_settled(computer)) unsettled.push_back(&computer);
    }
    std::size_t unavailable = 0, updated = nodes - unsettled.size();
    for (auto* each : unsettled) unavailable += run_pod(*each) ? 0U : 1U;
    for (auto* each : unsettled) {
      if (!is_current(pod_on(*each)) && (unavailable == 0 || !readiness(pod_on(*each)).ready)) {
        const bool was_ready = readiness(pod_on(*each)).ready;
        auto pod = pod_on(*each);
        pod["metadata"]["deletionTimestamp"] = "2025-01-01T00:00:00Z";
        store_.objects.put(path_of_pod(name_, *each), pod);
        if (!run_pod(*each) && was_ready) ++unavailable;
      }
      updated += is_current(pod_on(*each)) ? 1U : 0U;
    }
    object_["status"] = {{"desiredNumberScheduled", nodes},
                         {"currentNumberScheduled", nodes},
                         {"updatedNumberScheduled", updated},
                         {"numberAvailable", nodes - unavailable}};
    store_.objects.put(fmt::format("/apis/apps/v1{}daemonsets/{}", kSystem, name_), object_);
  }

  bool is_settled(Computer& computer) const {
    const auto& pod = pod_on(computer);
    return readiness(pod).ready && !pod.at("metadata").contains("deletionTimestamp") &&
           is_current(pod) &&
           string_in(pod, "/status/containerStatuses/0/containerID") ==
               container_of(name_, computer) &&
           reports_to(computer, store_);
  }

 private:
  const Json& pod_on(const Computer& computer) const {
    static const Json none;
    const auto& stored = store_.objects.by_key;  // find() would parse a path for every machine
    const auto found = stored.find("/registry/pods/kube-system/" + name_ + "-" + computer.name);
    return found == stored.end() ? none : *found->second;
  }

  bool is_current(const Json& pod) const {
    return string_in(pod, "/metadata/labels/controller-revision-hash") == hash_;
  }

  Json owned_metadata() const {
    auto metadata = value_in(object_, "/spec/template/metadata");
    metadata["labels"]["controller-revision-hash"] = hash_;
    metadata["ownerReferences"] = {{{"kind", "DaemonSet"},
                                    {"name", name_},
                                    {"uid", object_.at("metadata").at("uid")},
                                    {"controller", true}}};
    return metadata;
  }

  void note_revision() {
    store_.objects.put(fmt::format("/apis/apps/v1{}controllerrevisions/{}", kSystem, name_),
                       {{"metadata", owned_metadata()}, {"revision", 1}});
  }

  Json new_pod(const Computer& computer) const {
    Json pod{{"metadata", owned_metadata()}, {"spec", {{"nodeName", computer.name}}}};
    if (name_ != "kube-proxy") return pod;
    const auto& map = store_.objects.find(fmt::format("/api/v1{}configmaps/kube-proxy", kSystem));
    const auto kubeconfig = one_mapping(string_in(map, "/data/kubeconfig.conf"), "kube-proxy");
    auto& annotations = pod["metadata"]["annotations"];
    annotations["image"] = value_in(object_, "/spec/template/spec/containers/0/image");
    annotations["server"] = string_in(kubeconfig.value_or(Json()), "/clusters/0/cluster/server");
    annotations.update(site_.new_proxies);
    return pod;
  }

  /// Returns whether the API shows it as ready.
  bool run_pod(Computer& computer) {
    const auto path = path_of_pod(name_, computer);
    const bool reports = reports_to(computer, store_);
    if (reports && value_in(pod_on(computer), "/metadata").contains("deletionTimestamp"))
      store_.objects.erase(path);
    auto pod = pod_on(computer).is_null() ? new_pod(computer) : pod_on(computer);
    const auto now = site_.clock.now();
    const auto container = container_of(name_, computer);
    auto& status = pod["status"];
    const auto mark = [&](bool ready) {
      status["conditions"] = {{{"type", "Ready"}, {"status", ready ? "True" : "False"}}};
    };
    if (!reports) {
      if (!computer.kubelet && now >= computer.kubelet_stopped + kNodeGrace) mark(false);
    } else {
      if (string_in(status, "/containerStatuses/0/containerID") != container &&
          (!status.contains("startTime") || now >= computer.kubelet->since + kReportDelay))
        status = {{"phase", "Running"},
                  {"startTime", rfc3339(now)},
                  {"containerStatuses",
                   {{{"containerID", container}, {"state", {{"running", Json::object()}}}}}}};
      const Seconds start(
          std::stoi("0" + string_in(pod, "/metadata/annotations/seconds-to-start")));
      mark(now >= parse_time(string_in(status, "/startTime")).value() + start);
    }
    return readiness(store_.objects.put(path, pod)).ready;
  }

  Json object_;
  std::string name_, hash_;
  Datastore& store_;
  Site& site_;
};

std::vector<Json> daemon_sets(const Datastore& store) {
  return store.objects.list(fmt::format("/apis/apps/v1{}daemonsets", kSystem));
}

}  // namespace

void run_daemon_sets(Datastore& store, Site& site) {
  for (auto& each : daemon_sets(store)) DaemonSet(std::move(each), store, site).reconcile();
}

bool daemon_pods_are_settled(Computer& computer, Datastore& store) {
  return std::ranges::all_of(daemon_sets(store), [&](const Json& each) {
    return DaemonSet(each, store, computer.site).is_settled(computer);
  });
}

bool has_working_proxy(Computer& computer, const Datastore& store) {
  const auto& pod = store.objects.find(path_of_pod("kube-proxy", computer));
  return readiness(pod).ready &&
         computer.site.api_server(string_in(pod, "/metadata/annotations/server"), computer) !=
             nullptr;
}

}  // namespace kcluster::simulated
