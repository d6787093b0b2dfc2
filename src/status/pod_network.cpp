#include "status/pod_network.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/evidence.h"
#include "diagnosis/mask.h"
#include "host/rfc3339.h"
#include "kube/pause_pod.h"
#include "kube/rollout.h"
#include "kubernetes/firewall.h"
#include "kubernetes/names.h"
#include "kubernetes/pod_networks.h"
#include "kubernetes/readiness.h"
#include "kubernetes/remedy_commands.h"
#include "plan/machines/few_names.h"
#include "status/firewall.h"

namespace kcluster {
namespace {

/// Calico's API server is probed only once a minute.
constexpr Seconds kTimeToGetReady{150};
constexpr std::size_t kPodsOfEachWorkload = 3, kLongestWords = 300;
/// These hold nothing but a pod network.
constexpr std::string_view kOwnNamespaces[] = {"calico-system", "kube-flannel", "cilium"};

/// Init containers first. nullptr: they are all ready.
const Json* unready_container(const Json& pod) {
  for (const auto* list : {"/status/initContainerStatuses", "/status/containerStatuses"})
    for (const auto& container : list_in(pod, list))
      if (value_in(container, "/ready") != true) return &container;
  return nullptr;
}

bool mentions_any(const std::string& name, std::initializer_list<const char*> words) {
  return std::ranges::any_of(
      words, [&](const char* word) { return name.find(word) != std::string::npos; });
}

/// 2 for an error, 1 for a warning and 0 for anything else, in the formats of Calico, logrus and
/// klog. Calico logs "Terminating" as a warning after each fatal cause.
int log_severity(const std::string& line) {
  const auto is_klog = [&](std::string_view levels) {
    return line.find_first_of(levels) == 0 && line.find_first_not_of("0123456789", 1) == 5;
  };
  if (is_klog("EF") ||
      mentions_any(line, {"[ERROR]", "[FATAL]", "[PANIC]", "level=error", "level=fatal"}))
    return 2;
  const bool warns = is_klog("W") || mentions_any(line, {"[WARNING]", "level=warn"});
  return warns && !line.ends_with("Terminating") ? 1 : 0;
}

bool is_panic(const std::string& line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ");
}

/// A start script's last line is the same for any cause, so the newest of the gravest lines is
/// shown before it. A Go program's panic is shown alone, since only its trace follows.
std::string telling_lines(const std::string& log) {
  constexpr std::ptrdiff_t kRecentLines = 30;
  const auto lines = split(log, '\n');
  const auto panic = std::ranges::find_if(lines, is_panic);
  if (panic != lines.end()) return panic->substr(0, kLongestWords);
  const auto recent_end = lines.rbegin() + std::min(kRecentLines, std::ssize(lines));
  const auto gravest = std::ranges::max_element(lines.rbegin(), recent_end, {}, log_severity);
  const auto last = lines.back().substr(0, kLongestWords);
  return gravest == lines.rbegin() ? last : gravest->substr(0, kLongestWords) + " ... " + last;
}

/// The kubelet's event about a running container, on one line. Returns "" if there is none, or if
/// these credentials may not read events.
std::string failed_probe(const Json& pod, const Json& container, const Client& api) {
  constexpr std::size_t kLongestEvent = 600;
  if (value_in(container, "/state/running").is_null()) return {};
  const auto event =
      attempt([&] { return last_warning(pod, api).value_or(""); }).value.value_or("");
  if (!mentions_any(event, {" probe failed", " probe errored"})) return {};
  return replace_text(mask_text(trim(event)), "\n", " ").substr(0, kLongestEvent);
}

/// The log of a container that runs says little about why it is not ready, so its probe comes
/// first.
std::string evidence_of(const Json& pod, const Json& container, const Client& api,
                        const LogTail& logs) {
  if (const auto probe = failed_probe(pod, container, api); !probe.empty()) return "; " + probe;
  const auto words = last_words_of(pod, container, logs);
  return words.empty() ? "" : "; its last words: " + words;
}

std::string state_of(const Json& pod, const Json* container) {
  if (container && !value_in(*container, "/state/terminated").is_null())
    return "it has exited with code " + value_in(*container, "/state/terminated/exitCode").dump();
  auto reason = container ? string_in(*container, "/state/waiting/reason") : "";
  if (reason == "CrashLoopBackOff") return reason;
  if (container && reason.empty() && value_in(*container, "/restartCount") > 1)
    return fmt::format("it is not ready after {} restarts",
                       value_in(*container, "/restartCount").dump());
  return pod_trouble(pod).empty() ? "it is not ready" : pod_trouble(pod);
}

void add_findings(const Json& workload, const Client& api, const LogTail& logs, Time now,
                  std::vector<Finding>& findings) {
  auto pods = pods_matching(value_in(workload, "/spec/selector/matchLabels"), workload, api);
  std::ranges::stable_partition(pods, [&](const Json& pod) { return !is_starting(pod, now); });
  const auto most = findings.size() + kPodsOfEachWorkload;
  for (auto pod = pods.begin(); pod != pods.end() && findings.size() < most; ++pod)
    if (auto finding = network_pod_finding(*pod, api, logs, now)) findings.push_back(*finding);
}

bool is_moving_to_calico(const std::optional<Json>& map) {
  return map && string_in(*map, "/data/kind") == kMovingToCalico;
}

/// `agent` is the DaemonSet of a well-known network; null: there is none.
std::optional<Finding> two_networks(const Json& agent, const std::optional<Json>& map,
                                    const Client& api) {
  if (!map) return std::nullopt;
  if (is_moving_to_calico(map))
    return Finding{Finding::Weight::error, kTwoNetworks, "",
                   "the move from the built-in pod network to Calico has not finished; the pods "
                   "that it stops, including the cluster's DNS, stay stopped until Calico runs",
                   fmt::format("with `podNetwork: calico` in the file, run again: `{}`",
                               remedy_commands::apply)};
  if (agent.is_null()) return std::nullopt;
  const auto network = find_network_agent(string_in(agent, "/metadata/name"))->network;
  const auto pods = pods_on_earlier_network(agent, api);
  return Finding{
      pods.empty() ? Finding::Weight::warning : Finding::Weight::error, kTwoNetworks, "",
      fmt::format("the cluster has both the built-in pod network and {}{}", network,
                  pods.empty() ? ""
                               : "; no NetworkPolicy protects the pods that are still on the "
                                 "built-in one: " +
                                     few_names(pods)),
      network == "calico"
          ? std::string("to finish the move, ") + kMoveToCalico
          : fmt::format("remove {}; or run `kcluster pod-network remove --stop-pods` on each node, "
                        "and then delete the ConfigMap kube-system/{}",
                        network, names::pod_network)};
}

/// A network's own ones, such as Calico's operator, run on the host's network.
void add_findings_of_deployments(const std::string& space, const Client& api, const LogTail& logs,
                                 Time now, std::vector<Finding>& findings) {
  for (const auto& each : api.list("/apis/apps/v1/namespaces/" + space + "/deployments"))
    if (value_in(each, "/status/unavailableReplicas") > 0 &&
        value_in(each, "/spec/template/spec/hostNetwork") == true)
      add_findings(each, api, logs, now, findings);
}

}  // namespace

bool configures_cni(const Json& pod_spec) {
  const auto& volumes = list_in(pod_spec, "/volumes");
  return value_in(pod_spec, "/hostNetwork") == true &&
         std::any_of(volumes.begin(), volumes.end(), [](const Json& volume) {
           return string_in(volume, "/hostPath/path").starts_with("/etc/cni");
         });
}

std::optional<Json> builtin_network_map(const Client& api) {
  return api.get(fmt::format("/api/v1/namespaces/kube-system/configmaps/{}", names::pod_network));
}

bool is_name_of_policy_agent(const std::string& name) {
  return mentions_any(name, {"network-polic", "kube-router"});
}

bool has_builtin_network(const Client& api) { return builtin_network_map(api).has_value(); }

/// Only Calico marks its pods. Of the others, those are known that have run since before it came.
std::vector<std::string> pods_on_earlier_network(const Json& daemon_set, const Client& api) {
  const bool is_calico = string_in(daemon_set, "/metadata/name") == "calico-node";
  const auto installed = string_in(daemon_set, "/metadata/creationTimestamp");
  std::vector<std::string> found;
  api.for_each("/api/v1/pods?fieldSelector=status.phase%3DRunning", [&](const Json& pod) {
    if (value_in(pod, "/spec/hostNetwork") == true || string_in(pod, "/status/podIP").empty())
      return;
    const auto started = string_in(pod, "/status/containerStatuses/0/state/running/startedAt");
    if (is_calico ? !value_in(pod, "/metadata/annotations").contains(kCalicoAddressAnnotation)
                  : !started.empty() && started < installed)
      found.push_back(string_in(pod, "/metadata/namespace") + "/" +
                      string_in(pod, "/metadata/name"));
  });
  return found;
}

std::string last_words_of(const Json& pod, const Json& container, const LogTail& logs) {
  if (!value_in(container, "/state/waiting").is_null() &&
      value_in(container, "/lastState/terminated").is_null())
    return {};
  auto text = attempt([&] { return logs(pod, container); }).value.value_or("");
  if (text.empty()) text = string_in(container, "/lastState/terminated/message");
  return trim(text).empty() ? "" : telling_lines(mask_text(trim(text)));
}

bool is_network_agent(const Json& pod) {
  return string_in(pod, "/metadata/ownerReferences/0/kind") == "DaemonSet" &&
         configures_cni(value_in(pod, "/spec"));
}

bool is_starting(const Json& pod, Time now) {
  const auto is_recent = [&](const std::string& time) {
    const auto parsed = parse_time(time);
    return parsed && now - *parsed < kTimeToGetReady;
  };
  const auto* container = unready_container(pod);
  if (!container) return is_recent(string_in(pod, "/metadata/creationTimestamp"));
  const auto waiting = string_in(*container, "/state/waiting/reason");
  if (waiting == "ContainerCreating" || waiting == "PodInitializing")
    return value_in(pod, "/spec/hostNetwork") == true ||  // else it may never get an address
           is_recent(string_in(pod, "/metadata/creationTimestamp"));
  // One restart is normal after a reboot.
  const bool crashes = value_in(*container, "/restartCount") > 1 &&
                       is_recent(string_in(*container, "/lastState/terminated/finishedAt"));
  return !crashes && is_recent(string_in(*container, "/state/running/startedAt"));
}

/// A container that has only just restarted has logged nothing yet, so both fall back on its last
/// run.
LogTail logs_through(const Http& api) {
  return [&api](const Json& pod, const Json& container) -> std::string {
    for (const bool previous : {false, true}) {
      const auto log = api.get(
          fmt::format("/api/v1/namespaces/{}/pods/{}/log?tailLines=1000&container={}&previous={}",
                      string_in(pod, "/metadata/namespace"), string_in(pod, "/metadata/name"),
                      string_in(container, "/name"), previous));
      if (log.ok() && !log.body.empty() && !log.body.starts_with("unable to retrieve"))
        return log.body;
    }
    return "";
  };
}

LogTail logs_in(const Files& files) {
  return [&files](const Json& pod, const Json& status) -> std::string {
    const auto run = status.value("restartCount", 0);
    for (const int each : {run, run - 1, run + 1}) {  // the status may lag behind
      Container container;
      container.log_path =
          fmt::format("/var/log/pods/{}_{}_{}/{}/{}.log", string_in(pod, "/metadata/namespace"),
                      string_in(pod, "/metadata/name"), string_in(pod, "/metadata/uid"),
                      string_in(status, "/name"), each);
      if (const auto lines = log_of(container, files); !lines.empty()) return join(lines, "\n");
    }
    return "";
  };
}

std::optional<Finding> network_pod_finding(const Json& pod, const Client& api, const LogTail& logs,
                                           Time now) {
  const auto* container = unready_container(pod);
  const auto node = string_in(pod, "/spec/nodeName");
  const bool lost_its_node = !container && !list_in(pod, "/status/containerStatuses").empty();
  if (readiness(pod).ready || lost_its_node || node.empty() ||
      !value_in(pod, "/metadata/deletionTimestamp").is_null() ||
      string_in(pod, "/status/phase") == "Failed")
    return std::nullopt;
  const auto space = string_in(pod, "/metadata/namespace"), name = string_in(pod, "/metadata/name");
  const auto title = fmt::format("the pod network's pod {}/{} on {}", space, name, node);
  if (is_starting(pod, now))
    return Finding{Finding::Weight::warning, "network pod", node, title + " is still starting",
                   "wait until it is ready"};
  return Finding{Finding::Weight::error, "network pod", node,
                 fmt::format("{} fails: {}{}", title, state_of(pod, container),
                             container ? evidence_of(pod, *container, api, logs) : ""),
                 fmt::format("`kubectl -n {0} logs {1} --all-containers` and `kubectl -n {0} "
                             "describe pod {1}` show more",
                             space, name)};
}

SeenPodNetwork look_at_pod_network(const Client& api, const LogTail& logs, Time now) {
  SeenPodNetwork seen;
  std::vector<std::string> spaces{"tigera-operator"};
  Json known_agent, kube_proxy, own_firewall;
  for (const auto& set : api.list("/apis/apps/v1/daemonsets")) {
    const auto name = string_in(set, "/metadata/name"),
               space = string_in(set, "/metadata/namespace");
    const auto& spec = value_in(set, "/spec/template/spec");
    seen.has_kube_proxy |= name == "kube-proxy";
    if (name == "kube-proxy") kube_proxy = set;
    if (name == firewall::name && space == names::kube_system) own_firewall = set;
    seen.enforces_policies |= is_name_of_policy_agent(name);
    seen.claims_policies |= is_name_of_policy_agent(name);
    if (!configures_cni(spec)) continue;
    if (const auto* agent = find_network_agent(name)) {
      known_agent = set;
      seen.claims_policies |= agent->enforces_policies;
      seen.is_flannel |= agent->network == "flannel";
    }
    seen.enforces_policies |= !mentions_any(name, {"flannel", "multus"});
    seen.uses_bgp |= spec.dump().find("-bird-ready") != std::string::npos;
    if (std::ranges::count(kOwnNamespaces, space) > std::ranges::count(spaces, space))
      spaces.push_back(space);
    if (value_in(set, "/status/numberUnavailable") > 0)
      add_findings(set, api, logs, now, seen.findings);
  }
  const auto map = builtin_network_map(api);
  if (const auto both = two_networks(known_agent, map, api)) seen.findings.push_back(*both);
  if (map && !is_moving_to_calico(map)) {
    if (is_firewall_on(*map)) {
      seen.enforces_policies = seen.claims_policies = true;
      std::ranges::move(firewall_findings(*map, own_firewall, kube_proxy, api, logs, now),
                        std::back_inserter(seen.findings));
    }
    seen.lacks_firewall = !seen.enforces_policies;
  }
  for (const auto& space : spaces)
    add_findings_of_deployments(space, api, logs, now, seen.findings);
  return seen;
}

std::optional<Finding> unenforced_policies(const SeenPodNetwork& network, const Client& api) {
  const auto map = builtin_network_map(api);
  if (is_moving_to_calico(map) || !(network.is_flannel || map)) return std::nullopt;
  const bool has_firewall = map && is_firewall_on(*map);
  if (network.enforces_policies && !has_firewall) return std::nullopt;
  const auto policies = api.list("/apis/networking.k8s.io/v1/networkpolicies?limit=1");
  if (policies.empty()) return std::nullopt;
  if (has_firewall) return unfiltered_family(*map, api);
  return Finding{
      Finding::Weight::warning, "NetworkPolicy", "",
      fmt::format("{} does not enforce NetworkPolicies such as {}/{}, so they block nothing",
                  network.is_flannel ? "flannel" : "the bridge network",
                  string_in(policies.front(), "/metadata/namespace"),
                  string_in(policies.front(), "/metadata/name")),
      network.is_flannel
          ? std::string("if you rely on them, use a pod network that does, such as Calico")
          : "if you rely on them, add the firewall: " +
                firewall::how_to_switch(string_in(*map, "/data/kind"), true)};
}

std::optional<Finding> tunnel_without_offload(const Client& api) {
  const auto map = builtin_network_map(api).value_or(Json());
  const auto network = string_in(map, "/data/kind");
  if (!network.starts_with("vxlan") || value_in(map, "/data").contains(kTunnelOffloadKey))
    return std::nullopt;
  return Finding{Finding::Weight::warning, "tunnel", "",
                 "the pod network's tunnel was set up without checksum offload, which makes it "
                 "several times slower",
                 set_tunnel_offload(network, true) + "; false keeps it off, without this warning"};
}

}  // namespace kcluster
