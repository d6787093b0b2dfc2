#include <algorithm>
#include <future>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/pause_pod.h"
#include "kube/webhooks.h"
#include "kubernetes/readiness.h"
#include "observe/examine_parts.h"
#include "observe/stored_configuration.h"
#include "status/cluster_faults.h"
#include "status/firewall.h"
#include "status/leftovers.h"
#include "status/nodes.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

using Role = Examination::Role;

constexpr Seconds kSettling{60};  // a pod that has just been made is not ready yet

template <class Part>
struct Looked {
  Part part;
  Unseen unseen;
};

Looked<Examination::NodeObject> look_at_node(const Client& api, const std::string& name) {
  Looked<Examination::NodeObject> seen;
  const auto node = attempt([&] { return api.get("/api/v1/nodes/" + name); });
  if (!node) {
    seen.unseen.push_back("this node's object: " + node.why);
    return seen;
  }
  seen.part.registered = node->has_value();
  if (!*node) return seen;
  seen.part.kubelet_version = string_in(**node, "/status/nodeInfo/kubeletVersion");
  for (const auto& condition : list_in(**node, "/status/conditions")) {
    const auto type = string_in(condition, "/type"), status = string_in(condition, "/status");
    if (type != "Ready" || status == "True") continue;
    seen.part.ready = false;
    seen.part.why = string_in(condition, "/message");
  }
  for (const auto& address : list_in(**node, "/status/addresses"))
    seen.part.addresses.push_back(string_in(address, "/address"));
  return seen;
}

std::string why_not_ready(const Json& pod, const Json& ready) {
  for (const auto& container : list_in(pod, "/status/containerStatuses"))
    if (const auto reason = string_in(container, "/state/waiting/reason"); !reason.empty()) {
      const auto message = string_in(container, "/state/waiting/message");
      return message.empty() ? reason : reason + ": " + message;
    }
  return string_in(ready, "/message");
}

/// One that has crashed or cannot be created need not be waited for.
bool has_settled(const Json& pod, Time now) {
  for (const auto& container : list_in(pod, "/status/containerStatuses"))
    if (!string_in(container, "/state/waiting/message").empty()) return true;
  const auto made = parse_time(string_in(pod, "/metadata/creationTimestamp"));
  return made && now - *made > kSettling;
}

/// What its container, the scheduler or the kubelet has said last; "": nothing, or it may not be
/// read.
std::string newest_error(const Json& pod, const Client& api, const LogTail& logs) {
  const auto& container = value_in(pod, "/status/containerStatuses/0");
  const auto* scheduled = of_type(list_in(pod, "/status/conditions"), "PodScheduled");
  if (scheduled && string_in(*scheduled, "/status") == "False")
    return string_in(*scheduled, "/message");
  if (!value_in(container, "/lastState/terminated").is_null())
    return last_words_of(pod, container, logs);
  if (!string_in(container, "/state/waiting/message").empty()) return "";
  return attempt([&] { return last_warning(pod, api).value_or(""); }).value.value_or("");
}

using ErrorOfPod = std::function<std::string(const Json& pod)>;

/// Static pods are told by the node itself.
void add_pod(const Json& pod, const ErrorOfPod& error_of, Time now,
             std::vector<Examination::Pod>& pods) {
  constexpr std::size_t kMostAsked = 5;
  if (string_in(pod, "/metadata/labels/tier") == "control-plane" || is_network_agent(pod) || is_firewall_pod(pod) ||
      !has_settled(pod, now)) return;
  const auto phase = string_in(pod, "/status/phase");
  if (phase == "Succeeded" || pod.contains(Json::json_pointer("/metadata/deletionTimestamp")))
    return;
  const auto* ready = of_type(list_in(pod, "/status/conditions"), "Ready");
  if (ready && string_in(*ready, "/status") == "True") return;
  const auto why = ready ? why_not_ready(pod, *ready) : "";
  const auto state = phase == "Running" ? "it runs, but is not ready" : "it is " + phase;
  const auto error = pods.size() < kMostAsked ? error_of(pod) : "";
  pods.push_back({string_in(pod, "/metadata/name"), string_in(pod, "/metadata/labels/k8s-app"),
                  (why.empty() ? state : why) + (error.empty() ? "" : "; " + error),
                  string_in(pod, "/spec/nodeName")});
}

/// Their pods count as not ready, whatever runs there.
std::set<std::string> other_silent_nodes(const Client& api, const std::string& own) {
  std::set<std::string> names;
  attempt([&] {
    api.for_each("/api/v1/nodes", [&](const Json& object) {
      if (const auto node = node_status(object); node.silent && node.name != own)
        names.insert(node.name);
    });
  });
  return names;
}

bool is_dns_pod(const Json& pod) { return string_in(pod, "/metadata/labels/k8s-app") == "kube-dns"; }

/// A kubelet may list those of its own node alone.
Looked<std::vector<Examination::Pod>> look_at_pods(const Client& api, const LogTail& logs,
                                                   Role role, const std::string& node, Time now) {
  Looked<std::vector<Examination::Pod>> seen;
  const auto path = role == Role::control_plane
                        ? std::string("/api/v1/namespaces/kube-system/pods")
                        : "/api/v1/pods?fieldSelector=spec.nodeName%3D" + node;
  const auto list = attempt([&] { return api.get(path).value_or(Json::object()); });
  if (!list) {
    seen.unseen.push_back("pods: " + list.why);
    return seen;
  }
  const auto& pods = list_in(*list, "/items");
  const auto silent =
      role == Role::control_plane ? other_silent_nodes(api, node) : std::set<std::string>();
  const bool has_dns = std::any_of(pods.begin(), pods.end(), [](const Json& pod) {
    return is_dns_pod(pod) && readiness(pod).ready;
  });
  for (const auto& pod : pods) {
    if (string_in(pod, "/metadata/namespace") != "kube-system") continue;
    const auto where = string_in(pod, "/spec/nodeName");
    if (!silent.contains(where))
      add_pod(pod, [&](auto& each) { return newest_error(each, api, logs); }, now, seen.part);
    else if (is_dns_pod(pod) && !has_dns)
      seen.part.push_back({string_in(pod, "/metadata/name"), "kube-dns",
                           "its node " + where + " has stopped reporting"});
  }
  for (const auto& name : silent)
    seen.unseen.push_back("the pods on " + name +
                          ": that node has stopped reporting; start it, or run `kcluster doctor` "
                          "there");
  return seen;
}

Looked<std::vector<Examination::Webhook>> look_at_webhooks(Client& api) {
  Looked<std::vector<Examination::Webhook>> seen;
  const auto found = attempt([&] { return blocking_webhooks(api); });
  if (!found) seen.unseen.push_back("webhooks: " + found.why);
  for (const auto& each : found.value.value_or(std::vector<BlockingWebhook>{}))
    seen.part.push_back({each.name, each.service, each.what(), each.remedy()});
  return seen;
}

/// What is still starting is neither a cause nor known to work.
void sort_out(const std::vector<Finding>& findings, std::vector<Finding>& errors, Unseen& unseen) {
  for (const auto& each : findings)
    each.weight == Finding::Weight::error ? errors.push_back(each) : unseen.push_back(each.what);
}

template <class Part>
Part taken(Looked<Part>&& seen, Unseen& unseen) {
  unseen.insert(unseen.end(), seen.unseen.begin(), seen.unseen.end());
  return std::move(seen.part);
}

}  // namespace

// Each asked at once: with an ill etcd every answer takes as long as patience allows.
void examine_objects(Client& api, const LogTail& logs, Role role, const std::string& node, Time now,
                     ApiFindings& found) {
  const auto in_thread = std::launch::async;
  auto object = std::async(in_thread, [&] { return look_at_node(api, node); });
  auto pods = std::async(in_thread, [&] { return look_at_pods(api, logs, role, node, now); });
  auto stored = std::async(in_thread, [&] {
    return attempt([&] { return stored_configuration(api).networking; });
  });
  if (role == Role::control_plane) {
    auto apis =
        std::async(in_thread, [&] { return attempt([&] { return unavailable_apis(api, now); }); });
    auto leftovers = std::async(in_thread, [&] { return attempt([&] { return cluster_leftovers(api); }); });
    found.api.dead_webhooks = taken(look_at_webhooks(api), found.unseen);
    sort_out(apis.get().value.value_or(std::vector<Finding>{}), found.api.unavailable_apis, found.unseen);
    found.api.leftovers = leftovers.get().value.value_or(std::vector<Finding>{});
  }
  if (const auto networks = stored.get()) {
    found.api.pod_subnet = networks->pod_subnet.text();
    found.api.service_subnet = networks->service_subnet.text();
  }
  found.api.node = taken(object.get(), found.unseen);
  found.api.pods = taken(pods.get(), found.unseen);
}

/// A kubelet may list only its own node's pods.
void examine_pod_network(const std::shared_ptr<Http>& http, Role role, const std::string& node, const ReadPorts& ports,
                         ApiFindings& found) {
  const Client api(http);
  const auto now = ports.clock.now();
  const auto looked = attempt([&] {
    SeenPodNetwork seen;
    if (role == Role::control_plane) {
      seen = look_at_pod_network(api, logs_through(*http), now);
      const auto is_both = [](const Finding& each) {
        return each.name == kTwoNetworks && each.weight == Finding::Weight::error;
      };
      std::ranges::copy_if(seen.findings, std::back_inserter(found.api.two_networks), is_both);
      std::erase_if(seen.findings, is_both);
      if (const auto warning = unenforced_policies(seen, api))
        found.api.unenforced_policies.push_back(*warning);
      return seen;
    }
    for (const auto& pod : api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node))
      if (const auto finding = is_network_agent(pod)  ? network_pod_finding(pod, api, logs_in(ports.files), now)
                               : is_firewall_pod(pod) ? firewall_pod_finding(pod, api, logs_in(ports.files), now)
                                                      : std::nullopt)
        seen.findings.push_back(*finding);
    return seen;
  });
  if (looked)
    sort_out(looked->findings, found.api.network_pods, found.unseen);
  else
    found.unseen.push_back("the pod network: " + looked.why);
  const auto is_of_firewall = [](const Finding& each) { return each.name == kFirewallDown; };
  std::ranges::copy_if(found.api.network_pods, std::back_inserter(found.api.firewall), is_of_firewall);
  std::erase_if(found.api.network_pods, is_of_firewall);
}

}  // namespace kcluster
