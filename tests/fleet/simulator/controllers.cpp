#include "tests/fleet/simulator/controllers.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kubernetes/readiness.h"
#include "pki/certificate.h"
#include "tests/fleet/simulator/daemon_sets.h"
#include "tests/fleet/simulator/site.h"

namespace kcluster::simulated {
namespace {

constexpr Seconds kLeaseDuration{15}, kWatchBackoff{40};
constexpr const char* kCordonTaint = "node.kubernetes.io/unschedulable";
constexpr const char* kLeaseBase = "/apis/coordination.k8s.io/v1/namespaces/";

Json ready_condition(const char* status) {
  return Json::array({{{"type", "Ready"}, {"status", status}}});
}

std::string pod_path(const Json& pod) {
  return fmt::format("/api/v1/namespaces/{}/pods/{}", string_in(pod, "/metadata/namespace"),
                     string_in(pod, "/metadata/name"));
}

/// After a restart, a controller manager waits until the old lease has expired.
bool controllers_work(const Datastore& store, const Site& site) {
  constexpr const char* kManager = "kube-controller-manager";
  return std::ranges::any_of(site.control_planes, [&](const Computer* each) {
    return each->datastore == &store && each->serving(kManager) &&
           site.clock.now() >= each->pods.at(kManager).ready + kLeaseDuration;
  });
}

bool has_cordon_taint(const Json& node) {
  return std::ranges::any_of(list_in(node, "/spec/taints"), [](const Json& taint) {
    return string_in(taint, "/key") == kCordonTaint;
  });
}

void follow_cordon(const Computer& computer, Datastore& store) {
  const auto path = "/api/v1/nodes/" + computer.name;
  auto node = store.objects.find(path);
  const bool cordoned = value_in(node, "/spec/unschedulable") == true;
  if (cordoned == has_cordon_taint(node) || !controllers_work(store, computer.site)) return;
  Json taints = Json::array();
  for (const auto& taint : list_in(node, "/spec/taints"))
    if (string_in(taint, "/key") != kCordonTaint) taints.push_back(taint);
  if (cordoned) taints.push_back({{"key", kCordonTaint}, {"effect", "NoSchedule"}});
  node["spec"]["taints"] = taints;
  if (taints.empty()) node["spec"].erase("taints");
  store.objects.put(path, node);
}

void report_node(Computer& computer, Datastore& store) {
  const auto path = "/api/v1/nodes/" + computer.name;
  const auto now = computer.site.clock.now();
  computer.reconcile();
  follow_cordon(computer, store);
  auto node = store.objects.find(path);
  if (!reports_to(computer, store)) {
    if (node.is_null() || now < computer.kubelet_stopped + kNodeGrace) return;
    node["status"]["conditions"] = ready_condition("Unknown");
    return void(store.objects.put(path, node));
  }
  if (std::exchange(computer.kubelet->registered, true) && node.is_null()) return;
  if (node.is_null())
    node = {{"apiVersion", "v1"},
            {"kind", "Node"},
            {"metadata", {{"labels", {{"kubernetes.io/hostname", computer.name}}}}},
            {"spec", Json::object()}};
  node["status"] = {
      {"conditions", ready_condition("True")},
      {"addresses", {{{"type", "InternalIP"}, {"address", computer.address}}}},
      {"nodeInfo",
       {{"kubeletVersion", computer.kubelet->version},
        {"containerRuntimeVersion", computer.runtime_version},
        {"bootID", trim(computer.files->read("/proc/sys/kernel/random/boot_id").value())}}}};
  node.merge_patch(computer.node_patch);
  store.objects.put(path, node);
  store.objects.put(fmt::format("{}kube-node-lease/leases/{}", kLeaseBase, computer.name),
                    {{"spec", {{"renewTime", rfc3339(now)}}}});
}

void report_static_pods(Computer& computer, Datastore& store) {
  report_node(computer, store);
  if (!reports_to(computer, store) ||
      store.objects.find("/api/v1/nodes/" + computer.name).is_null())
    return;
  for (const auto* component :
       {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}) {
    const auto path =
        fmt::format("/api/v1/namespaces/kube-system/pods/{}-{}", component, computer.name);
    if (!computer.pods.contains(component)) {
      store.objects.erase(path);
      continue;
    }
    const auto& pod = computer.pods.at(component);
    const Json status{
        {"phase", "Running"},
        {"message", pod.container.id},
        {"conditions", ready_condition(computer.serving(component) ? "True" : "False")}};
    if (value_in(store.objects.find(path), "/status") == status) continue;
    auto mirror = pod.manifest;
    mirror["metadata"]["annotations"]["kubernetes.io/config.mirror"] = pod.container.id;
    mirror["spec"]["nodeName"] = computer.name;
    mirror["status"] = status;
    store.objects.put(path, mirror);
  }
}

void schedule(Json& pod, Datastore& store, const Site& site) {
  for (const auto& [address, computer] : site.computers) {
    const auto& node = store.objects.find("/api/v1/nodes/" + computer.name);
    if (!readiness(node).ready || value_in(node, "/spec/unschedulable") == true) continue;
    pod["spec"]["nodeName"] = computer.name;
    pod["status"]["startTime"] = rfc3339(site.clock.now());
    if (list_in(node, "/spec/taints").empty()) break;
  }
}

/// A pod's annotation says how many seconds it takes to become ready.
void run_pods(Datastore& store, const Site& site) {
  for (auto pod : store.objects.list("/api/v1/pods?fieldSelector=status.phase%3DPending")) {
    if (!pod["spec"].contains("nodeName")) schedule(pod, store, site);
    const auto started = parse_time(string_in(pod, "/status/startTime"));
    const Seconds start(std::stoi("0" + string_in(pod, "/metadata/annotations/seconds-to-start")));
    if (started && site.clock.now() >= *started + start)
      pod["status"].update({{"phase", "Running"}, {"conditions", ready_condition("True")}});
    store.objects.put(pod_path(pod), pod);
  }
}

void renew_leadership(const std::string& component, Datastore& store, const Site& site) {
  const auto now = site.clock.now();
  for (const auto* each : site.control_planes)
    if (each->datastore == &store && each->serving(component))
      return void(store.objects.put(fmt::format("{}kube-system/leases/{}", kLeaseBase, component),
                                    {{"spec",
                                      {{"holderIdentity", each->name + "_1"},
                                       {"acquireTime", rfc3339(each->pods.at(component).ready)},
                                       {"renewTime", rfc3339(now)}}}}));
}

void sign(Json& request, const Computer& server) {
  const auto& manager = server.pods.at("kube-controller-manager");
  const auto read = [&](const char* flag) {
    return server.files->read(manager.flag(flag)).value();
  };
  const auto key = Key::parse(read("cluster-signing-key-file"), "the CA's key");
  const auto now = std::chrono::floor<Seconds>(server.site.clock.now());
  const CertificateSpec spec{
      {}, {}, {Usage::client_auth}, now - Seconds(300), now + std::chrono::days(365)};
  for (const auto& ca : Certificate::parse(read("cluster-signing-cert-file"), "the CA"))
    if (ca.matches(key))
      request["status"]["certificate"] = base64(
          Certificate::for_request(*unbase64(string_in(request, "/spec/request")), spec, ca, key)
              .pem());
}

/// Most requests are for one node's pods. If each reconciled all nodes, a large fleet would take
/// quadratic time.
bool selects_settled_node(const ApiPath& path, Datastore& store, Site& site) {
  constexpr std::string_view kByNode = "spec.nodeName=";
  const auto selector = path.query.find("fieldSelector");
  if (selector == path.query.end() || !selector->second.starts_with(kByNode)) return false;
  const auto node = selector->second.substr(kByNode.size());
  return std::ranges::any_of(site.computers, [&](auto& entry) {
    return entry.second.name == node && daemon_pods_are_settled(entry.second, store);
  });
}

/// For what every drain reads. In a large fleet, the status may lag by a minute.
void run_daemon_sets_lazily(Datastore& store, Site& site) {
  constexpr std::size_t kFewMachines = 50;
  if (site.computers.size() > kFewMachines && site.clock.now() < store.daemon_status_due) return;
  store.daemon_status_due = site.clock.now() + Seconds(60);
  run_daemon_sets(store, site);
}

}  // namespace

bool reports_to(Computer& computer, const Datastore& store) {
  if (!computer.kubelet) return false;
  const auto* server = computer.site.api_server(computer.kubelet->server, computer);
  return server != nullptr && server->datastore == &store;
}

void catch_up(const ApiPath& path, Datastore& store, Site& site) {
  if (path.resource == "daemonsets") {
    run_daemon_sets_lazily(store, site);
  } else if (path.resource == "pods") {
    const auto labels = path.query.find("labelSelector");
    if (labels != path.query.end() && labels->second != "k8s-app=kube-proxy")
      run_daemon_sets_lazily(store, site);
    else if (!selects_settled_node(path, store, site))
      run_daemon_sets(store, site);
    for (auto* each : site.control_planes) report_static_pods(*each, store);
    run_pods(store, site);
  } else if (path.resource == "leases" && path.namespace_ == "kube-system") {
    renew_leadership(path.name, store, site);
  } else if (path.resource == "nodes" || path.resource == "leases") {
    for (auto& [address, computer] : site.computers)
      if (path.name.empty() || path.name == computer.name) report_node(computer, store);
  }
}

void react_to_write(const ApiPath& path, Json& object, const Computer& server) {
  if (path.resource == "certificatesigningrequests") sign(object, server);
  if (path.resource == "deployments")
    for (const auto* field : {"replicas", "updatedReplicas", "availableReplicas", "readyReplicas"})
      object["status"][field] = object["spec"].value("replicas", 0);
}

std::size_t count_watchers(Datastore& store, Site& site) {
  std::vector<Time> started;
  for (const auto* each : site.control_planes)
    if (each->datastore == &store && each->serving("kube-apiserver"))
      started.push_back(each->pods.at("kube-apiserver").ready);
  const bool backing_off = site.control_planes.size() == 1 && !started.empty() &&
                           site.clock.now() < started.front() + kWatchBackoff;
  if (backing_off) return 0;
  run_daemon_sets(store, site);
  return static_cast<std::size_t>(std::ranges::count_if(
      site.computers, [&](auto& entry) { return has_working_proxy(entry.second, store); }));
}

void check_eviction(const Json& pod, Datastore& store, Site& site) {
  const auto node = string_in(pod, "/spec/nodeName");
  if (readiness(pod).ready && !controllers_work(store, site) &&
      !has_cordon_taint(store.objects.find("/api/v1/nodes/" + node)))
    site.incidents.push_back("a pod of " + node + " was evicted while no controller worked");
  if (readiness(pod).ready && count_watchers(store, site) == 0)
    site.incidents.push_back("a pod of " + node + " was evicted while no kube-proxy watched");
  auto others = store.objects.list("/api/v1/pods");
  std::erase_if(others, [&](const Json& each) {
    return value_in(each, "/metadata/ownerReferences") !=
           value_in(pod, "/metadata/ownerReferences");
  });
  const auto is_ready = [](const Json& each) { return readiness(each).ready; };
  if (is_ready(pod) && !string_in(pod, "/metadata/ownerReferences/0/name").empty() &&
      !others.empty() && std::ranges::none_of(others, is_ready))
    site.incidents.push_back("the last ready replica of " +
                             string_in(pod, "/metadata/ownerReferences/0/name") + " was evicted");
}

void react_to_deletion(const ApiPath& path, const Json& object, Datastore& store, Time now) {
  if (path.resource == "nodes")
    for (const auto& pod :
         store.objects.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + path.name)) {
      store.objects.erase(pod_path(pod));
      react_to_deletion(ApiPath::parse(pod_path(pod)).value(), pod, store, now);
    }
  if (string_in(object, "/metadata/ownerReferences/0/kind") != "ReplicaSet") return;
  auto replacement = object;
  replacement["metadata"]["name"] = fmt::format(
      "{}-{}", string_in(object, "/metadata/ownerReferences/0/name"), store.objects.revision);
  replacement["metadata"]["creationTimestamp"] = rfc3339(now);
  replacement["spec"].erase("nodeName");
  replacement["status"] = {{"phase", "Pending"}};
  store.objects.put(pod_path(replacement), replacement);
}

}  // namespace kcluster::simulated
