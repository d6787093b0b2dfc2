#include "phases/check/check.h"

#include <algorithm>
#include <map>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"
#include "host/random.h"
#include "kube/pause_pod.h"
#include "kube/renamed_host.h"
#include "kube/webhooks.h"
#include "kube/wrong_node.h"
#include "kubernetes/paths.h"
#include "kubernetes/readiness.h"
#include "node/endpoint/virtual_ip.h"
#include "node/reach.h"
#include "observe/stored_configuration.h"
#include "phases/check/excuses.h"
#include "phases/check/objects.h"
#include "phases/check/old_pods.h"
#include "phases/check/on_node.h"
#include "phases/network/bridge.h"
#include "plan/images.h"
#include "plan/machines/few_names.h"
#include "status/cluster_faults.h"
#include "status/core_objects.h"
#include "status/findings/served_certificates.h"
#include "status/nodes.h"
#include "status/pending_pods.h"
#include "status/pod_network.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

using Role = CheckObjects::Role;
using Kind = Probe::Kind;
using Reason = std::optional<std::string>;

constexpr Seconds kApiTimeout{10}, kQuickTimeout{3};
constexpr Seconds kCleanUpTimeout{30};  // one request deletes all pods, one after another
constexpr Millis kShortestPodStart = std::chrono::minutes(1);
/// After the virtual IP has moved, kube-proxy takes 45 s to give up its connection. After a restart
/// of the API server it backs off for up to a minute. Until then it learns of no new Service.
constexpr Millis kProxyReconnect = std::chrono::minutes(1);
/// Where a NetworkPolicy isolates the test pods, waiting is unlikely to help.
constexpr Millis kIsolated = Seconds(5);
constexpr Millis kPolicyDelay = Seconds(15);
constexpr const char* kAllowObjects =
    "allow objects with the label kcluster.dev/check in kube-system";
constexpr std::size_t kNodesAtOnce = 64;
/// A node tries its share of the others, and at least that many, so the work grows linearly.
constexpr std::size_t kPeersOfEach = 3;

bool is_done(const CheckedNode& node) {
  return !node.probing || (!node.tried.addresses.empty() && node.probe_error.empty() &&
                           std::ranges::all_of(node.tried.probes, &Probe::passed));
}

bool has_passed(const CheckedNode& node) {
  return is_done(node) && node.kubelet_error.empty() && node.exec_error.empty();
}

bool is_still_starting(const Finding& finding) {
  return finding.weight == Finding::Weight::warning &&
         (finding.name == "network pod" || finding.name == "aggregated API");
}

/// The API's Service is an old one.
bool lacks_new_service(const CheckedNode& node) {
  return node.failed(Kind::service) && !node.failed(Kind::pod) && !node.failed(Kind::api);
}

/// Leaves those rules of `after` that have counted packets since `before`.
void keep_active_rules(const NodeNetwork& before, NodeNetwork& after) {
  for (std::size_t i = 0; i < std::min(before.drop_rules.size(), after.drop_rules.size()); ++i)
    if (auto& rule = after.drop_rules[i]; rule.text == before.drop_rules[i].text)
      rule.packets -= std::min(rule.packets, before.drop_rules[i].packets);
  std::erase_if(after.drop_rules, [](const DropRule& rule) { return rule.packets == 0; });
}

class ClusterCheck {
 public:
  ClusterCheck(const std::string& run, const CheckAccess& access, Millis timeout,
               const Clock& clock)
      : access_(access),
        timeout_(timeout),
        clock_(clock),
        http_(access.api(kApiTimeout)),
        api_(http_, {&clock, timeout}),
        quick_(access.api(kQuickTimeout)),
        objects_(run) {}

  CheckEvidence run() && {
    attempt([&] { object_faults_ = core_object_faults(api_); });
    read_cluster();
    repeat("the test pods to start", pod_timeout(), [&] { return start_pods(); });
    explain_pending_pods();
    plan_probes();
    const bool has_passed = passes();
    if (!has_passed) diagnose();
    seen_.claims_policies = network_.claims_policies;
    if (has_passed && network_.claims_policies) try_policy();
    if (has_passed && access_.only.empty()) try_old_pods();
    // After `apply`, an add-on that its user has removed only explains what has failed.
    if (!has_passed || access_.only.empty()) add_object_faults();
    excuse_what_could_not_work();
    if (!unread_network_.empty())
      seen_.not_checked.push_back(
          {Finding::Weight::warning, "not checked", "",
           "the pod network's own pods could not be read: " + unread_network_,
           "use a kubeconfig that may list DaemonSets in all namespaces"});
    for (const auto& faults :
         {network_.findings, shared_, virtual_ip_, extensions_, pod_addresses_})
      for (const auto& each : faults)
        (is_still_starting(each) ? seen_.not_checked : seen_.cluster_faults).push_back(each);
    return std::move(seen_);
  }

 private:
  Millis pod_timeout() const { return std::max(timeout_, kShortestPodStart); }
  Millis proxy_timeout() const { return std::min(2 * timeout_, kProxyReconnect); }

  bool has_broken_addon() const {
    return access_.only.empty() && std::ranges::any_of(object_faults_, [](const Finding& each) {
             return each.name == kDnsFinding || each.name == kProxyFinding;
           });
  }

  bool passes() {
    const auto missing = [&] { return try_all(); };
    if (policy_ || has_broken_addon())
      return repeat("the cluster to pass the checks", std::min(timeout_, kIsolated), missing);
    return repeat("the cluster to pass the checks", timeout_, missing) ||
           (!has_network_findings(Finding::Weight::error) &&
            std::ranges::any_of(seen_.nodes, lacks_new_service) &&
            repeat("kube-proxy to learn of the new Service", proxy_timeout(), missing));
  }

  /// Whether nothing was missing any more within the limit. Errors of `missing` itself pass.
  bool repeat(const std::string& what, Millis limit, const Missing& missing) const {
    bool in_step = false;
    try {
      clock_.await(what, limit, [&] {
        in_step = true;
        auto reason = missing();
        in_step = false;
        return reason;
      });
      return true;
    } catch (const Interrupted&) {
      throw;
    } catch (const Error&) {
      if (in_step) throw;
      return false;
    }
  }

  void try_old_pods() {
    attempt([&] {
      std::ranges::move(pods_without_network(api_, *access_.api(2 * kQuickTimeout)),
                        std::back_inserter(seen_.cluster_faults));
    });
  }

  /// One that is refused takes the place of the failed call that it explains.
  void add_served_certificates(std::vector<BlockingWebhook>& failing,
                               std::vector<Finding>& faults) {
    for (const auto& each : attempt(access_.certificates).value.value_or(HealthFindings())) {
      const bool fails = each.is_problem() && !each.due;
      std::erase_if(failing, [&](const BlockingWebhook& webhook) {
        return fails && each.subject.starts_with(webhook.kind + "/" + webhook.name + " ");
      });
      faults.push_back({fails ? Finding::Weight::error : Finding::Weight::warning, "webhook", "",
                        each.what, remedy_text(each.remedy, "")});
    }
  }

  void add_object_faults() {
    std::ranges::copy(object_faults_, std::back_inserter(seen_.cluster_faults));
    if (!access_.only.empty()) return;
    if (const auto full = attempt([&] { return no_schedulable_node(api_); }); full && *full)
      seen_.cluster_faults.push_back(**full);
  }

  /// A user may not be allowed to see it.
  void read_pod_network() {
    const auto found =
        attempt([&] { return look_at_pod_network(api_, logs_through(*quick_), clock_.now()); });
    unread_network_ = found.why;
    if (!found) return;
    network_ = *found;
    seen_.uses_bgp = network_.uses_bgp;
    seen_.has_kube_proxy = network_.has_kube_proxy;
  }

  bool has_network_findings(Finding::Weight weight) const {
    return std::ranges::count(network_.findings, weight, &Finding::weight) > 0;
  }

  /// A failure under an isolating policy, or while the network starts, says nothing.
  void excuse_what_could_not_work() {
    const bool starts = has_network_findings(Finding::Weight::warning) &&
                        !has_network_findings(Finding::Weight::error);
    bool excused = false;
    for (auto& node : seen_.nodes) {
      if (starts && !node.pod_error.empty() &&
          std::ranges::count(network_.findings, node.name, &Finding::place) > 0)
        node.not_checked = "its pod network is still starting", node.pod_error.clear();
      for (auto& probe : node.tried.probes)
        if ((starts || policy_) && !probe.passed()) {
          probe.result = ProbeResult::not_tried;
          excused = true;
        }
    }
    if (excused && policy_) seen_.not_checked.push_back(*policy_);
  }

  void read_cluster() {
    read_pod_network();
    for (const auto role : {Role::client, Role::server})
      if (network_.enforces_policies && !policy_)
        policy_ = attempt([&] {
                    return isolating_policy(objects_.pod_labels(role), api_);
                  }).value.value_or(std::nullopt);
    const auto stored = stored_configuration(api_);
    const auto image = pause_image(stored);
    seen_.pod_subnet = stored.networking.pod_subnet.text();
    seen_.bridge = bridge_wanted(api_);
    seen_.virtual_ip = shared_virtual_ip(api_);
    at_urls_ = webhooks_at_urls(api_);
    const auto api = api_.get("/api/v1/namespaces/default/services/kubernetes").value_or(Json());
    api_service_ = string_in(api, "/spec/clusterIP");
    if (const auto& port = value_in(api, "/spec/ports/0/targetPort"); port.is_number())
      seen_.api_port = port;
    seen_.dns_service =
        string_in(api_.get("/api/v1/namespaces/kube-system/services/kube-dns").value_or(Json()),
                  "/spec/clusterIP");

    const auto list = api_.get("/api/v1/nodes").value_or(Json());
    const auto statuses = node_statuses(list);
    shared_ = shared_addresses(statuses);
    for (std::size_t i = 0; i < statuses.size(); ++i) {
      const auto& node = statuses[i];
      const auto& object = list.at("items").at(i);
      if ((!access_.only.empty() && !access_.only.contains(node.name)) ||
          string_in(object, "/status/nodeInfo/operatingSystem") == "windows")
        continue;
      seen_.nodes.push_back({node.name, node.address,
                             std::ranges::count(node.roles, "control-plane") > 0,
                             access_.probing.contains(node.name), node.ready ? "" : node.why});
      images_.push_back(pause_image_of(object, image));
    }
    if (seen_.nodes.empty()) throw Error("the cluster has no nodes", "kcluster doctor");
    const auto deadline = pod_timeout() + timeout_ + proxy_timeout() + Seconds(20) +
                          kQuickTimeout * std::ssize(seen_.nodes);
    objects_.create_owner(image, std::chrono::ceil<Seconds>(deadline), api_);
    create_service();
  }

  void create_service() {
    const auto service = attempt([&] { return objects_.create_service(api_); });
    service_ = service.value.value_or("");
    if (!service && is_denied_by_policy(service.why))
      seen_.not_checked.push_back({Finding::Weight::warning, "not checked", "",
                                   "Services could not be checked: " + service.why, kAllowObjects});
    else if (!service)
      seen_.cluster_faults.push_back({Finding::Weight::error, "Service", "",
                                      "a Service cannot be created: " + service.why,
                                      "`kcluster doctor`"});
  }

  /// "" once it runs, or if it is not allowed to. Creates it if it is not there.
  std::string pod_problem(Role role, std::size_t index) {
    auto& not_checked = seen_.nodes[index].not_checked;
    if (!not_checked.empty()) return "";
    const auto pod = pods_.find(objects_.pod_name(role, index));
    if (pod == pods_.end()) {
      const auto created = attempt(
          [&] { objects_.create_pod(role, index, seen_.nodes[index].name, images_[index], api_); });
      if (created || !is_denied_by_policy(created.why))
        return created ? "it was only just created" : created.why;
      not_checked = created.why;
      return "";
    }
    not_checked = why_test_pod_is_not_run(pod->second);
    if (readiness(pod->second).ready || !not_checked.empty()) return "";
    const auto message = string_in(pod->second, "/status/message");
    return message.empty() ? "it is " + string_in(pod->second, "/status/phase") : message;
  }

  Reason start_pods() {
    pods_ = objects_.pods(api_);
    Reason waiting;
    for (std::size_t i = 0; auto& node : seen_.nodes) {
      const auto server = pod_problem(Role::server, i);
      const auto client = node.probing ? pod_problem(Role::client, i) : "";
      node.pod_error = !node.not_checked.empty() ? "" : server.empty() ? client : server;
      if (!node.pod_error.empty() && !waiting) waiting = node.name + ": " + node.pod_error;
      ++i;
    }
    return waiting;
  }

  void explain_pending_pods() {
    for (std::size_t i = 0; i < seen_.nodes.size(); ++i)
      for (const auto role : {Role::client, Role::server})
        if (const auto pod = pods_.find(objects_.pod_name(role, i));
            pod != pods_.end() && !readiness(pod->second).ready &&
            seen_.nodes[i].not_checked.empty())
          seen_.nodes[i].pod_error =
              last_warning(pod->second, api_).value_or(seen_.nodes[i].pod_error);
  }

  bool is_dns_drained() const {
    return access_.is_during_drain && std::ranges::none_of(dns_pods(api_), &PodSummary::ready);
  }

  void plan_probes() {
    std::vector<CheckedNode*> started;
    for (std::size_t i = 0; auto& node : seen_.nodes) {
      const auto index = i++;
      if (node.control_plane) {
        node.tried.virtual_ip = seen_.virtual_ip;
        for (const auto& webhook : at_urls_) node.tried.urls.push_back(webhook.service);
      }
      if (!node.pod_error.empty() || !node.not_checked.empty()) continue;
      for (const auto& each :
           list_in(pods_.at(objects_.pod_name(Role::server, index)), "/status/podIPs"))
        node.pod_addresses.push_back(string_in(each, "/ip"));
      node.tried.pod = objects_.pod_name(Role::client, index);
      started.push_back(&node);
    }
    const bool has_dns = !seen_.dns_service.empty() && !is_dns_drained();
    const auto share = started.size() / std::max<std::size_t>(access_.probing.size(), 1);
    const auto count = std::min(started.size(), std::max(share, kPeersOfEach) + 1);
    for (std::size_t i = 0; i < started.size(); ++i) {
      if (!started[i]->probing) continue;
      auto& probes = started[i]->tried.probes;
      for (std::size_t step = 0; step < count; ++step) {
        const auto& peer = *started[(i + step) % started.size()];
        for (const auto& address : peer.pod_addresses)
          probes.push_back({Kind::pod, address, peer.name});
      }
      if (!service_.empty()) probes.push_back({Kind::service, service_});
      probes.push_back({Kind::api, api_service_});
      if (has_dns) probes.push_back({Kind::dns, seen_.dns_service});
    }
  }

  void each_node(const std::function<void(CheckedNode&, std::size_t)>& job) {
    in_parallel(seen_.nodes.size(), kNodesAtOnce,
                [&](std::size_t index) { job(seen_.nodes[index], index); });
  }

  void try_probes(CheckedNode& node) const {
    const bool counts_holders = node.probing && node.control_plane && !virtual_ip_.empty();
    const bool tries_urls = node.probing && !node.tried.urls.empty() && has_extension_errors();
    if (is_done(node) && !counts_holders && !tries_urls) return;
    const auto answer = attempt([&] { return access_.probe(node.name, node.tried); });
    node.probe_error = answer.why;
    if (answer) node.tried = *answer;
  }

  /// Only the kubelet that runs the pod has its log, so this also proves the Node's address.
  void try_kubelet(CheckedNode& node, std::size_t index) const {
    if (node.kubelet_responded || !node.pod_error.empty() || !node.not_checked.empty()) return;
    const auto answer = attempt([&] {
      return quick_->get("/api/v1/namespaces/kube-system/pods/" +
                         objects_.pod_name(Role::server, index) + "/log");
    });
    node.kubelet_responded = answer && answer->ok();
    if (node.kubelet_responded) return node.kubelet_error.clear();
    if (answer) node.kubelet_error = string_in(parse_json(answer->body), "/message");
    if (node.kubelet_error.empty()) node.kubelet_error = "the request timed out";
  }

  /// Beyond the kubelet, exec needs the runtime's streaming server and a connection that upgrades.
  void try_exec(CheckedNode& node, std::size_t index) const {
    if (node.exec_worked || !node.kubelet_responded) return;
    const auto error =
        attempt([&] { return exec_error(objects_.pod_name(Role::server, index), *http_); });
    node.exec_error = error.value.value_or(error.why);
    node.exec_worked = node.exec_error.empty();
  }

  std::vector<Finding> virtual_ip_faults() const {
    std::vector<std::string> holders, named;
    bool complete = !seen_.virtual_ip.empty(), asked = false;
    for (const auto& node : seen_.nodes) {
      if (!node.control_plane) continue;
      const bool answered = !node.tried.addresses.empty();
      asked |= answered;
      complete &= answered || seen_.virtual_ip.find(':') == std::string::npos;  // ARP sees all
      if (node.tried.holders.size() > holders.size()) holders = node.tried.holders;
      if (std::ranges::count(node.tried.addresses, seen_.virtual_ip) > 0)
        named.push_back(node.name);
    }
    if (named.size() >= holders.size()) holders = named;
    if (holders.size() > 1) return {held_several_times(seen_.virtual_ip, holders)};
    if (!holders.empty() || !asked || !complete) return {};
    return {{Finding::Weight::error, "virtual IP", "",
             "no machine holds the virtual IP " + seen_.virtual_ip,
             "on each control plane: `systemctl restart kcluster-virtual-ip`"}};
  }

  std::vector<Finding> extension_faults() {
    if (access_.is_during_drain) return {};
    auto faults = unavailable_apis(api_, clock_.now());
    auto webhooks = failing_webhooks(api_, *quick_);
    for (auto webhook : at_urls_) {
      const auto node = std::ranges::find_if(seen_.nodes, [&](const CheckedNode& each) {
        return !each.tried.addresses.empty() &&
               std::ranges::count(each.tried.urls, webhook.service) > 0;
      });
      if (node == seen_.nodes.end() ||
          std::ranges::count(webhooks, webhook.name, &BlockingWebhook::name) > 0)
        continue;
      webhook.why = node->name + " cannot connect to it";
      webhooks.push_back(webhook);
    }
    if (access_.only.empty()) add_served_certificates(webhooks, faults);
    for (const auto& each : webhooks)
      faults.push_back({each.concerns_cluster ? Finding::Weight::error : Finding::Weight::warning,
                        "webhook", "", each.what(), each.remedy()});
    return faults;
  }

  bool has_extension_errors() const {
    return std::ranges::count(extensions_, Finding::Weight::error, &Finding::weight) > 0 ||
           std::ranges::any_of(extensions_, is_still_starting);
  }

  /// Whatever has passed once is not tried again.
  Reason try_all() {
    each_node([&](CheckedNode& node, std::size_t) { try_probes(node); });
    each_node([&](CheckedNode& node, std::size_t index) {
      try_kubelet(node, index);
      try_exec(node, index);
    });
    virtual_ip_ = virtual_ip_faults();
    if (first_round_ || !network_.findings.empty() || !unread_network_.empty()) read_pod_network();
    if (first_round_ || !pod_addresses_.empty())  // a user may not be allowed to list all pods
      pod_addresses_ = attempt([&] {
                         return shared_pod_addresses(api_);
                       }).value.value_or(std::vector<Finding>{});
    if (std::exchange(first_round_, false) || has_extension_errors())
      extensions_ = extension_faults();
    for (const auto& node : seen_.nodes)
      if (!has_passed(node)) return node.name + " has not passed yet";
    if (!network_.findings.empty()) return network_.findings.front().what;
    if (!virtual_ip_.empty()) return virtual_ip_.front().what;
    if (!pod_addresses_.empty()) return pod_addresses_.front().what;
    return has_extension_errors() ? Reason("a webhook or an aggregated API does not respond")
                                  : std::nullopt;
  }

  /// The nodes on which the test pods still got through when the time was up.
  std::vector<std::string> nodes_without_denial() {
    std::vector<char> denied(seen_.nodes.size());
    std::vector<std::string> open;
    repeat("a NetworkPolicy to take effect", kPolicyDelay, [&]() -> Reason {
      each_node([&](CheckedNode& node, std::size_t index) {
        if (!node.probing || node.tried.probes.empty()) denied[index] = 1;
        if (denied[index] != 0) return;
        auto task = node.tried;
        task.tries_denial = true;
        denied[index] = access_.probe(node.name, task).is_denied ? 1 : 0;
      });
      open.clear();
      for (std::size_t i = 0; i < denied.size(); ++i)
        if (denied[i] == 0) open.push_back(seen_.nodes[i].name);
      return open.empty() ? Reason() : "the test pod on " + open.front() + " still gets through";
    });
    return open;
  }

  /// It is only an error if somebody relies on policies, and no other one can explain it.
  void try_policy() {
    if (std::ranges::all_of(seen_.nodes, [](auto& node) { return node.tried.probes.empty(); }))
      return;
    const auto open = attempt([&] {
      objects_.create_policy(api_);
      return nodes_without_denial();
    });
    attempt([&] { objects_.remove_policy(api_); });
    seen_.has_seen_denial = open && open->empty();
    if (seen_.has_seen_denial) return;
    const auto labels = objects_.pod_labels(Role::client);
    if (!open || attempt([&] { return may_be_allowed_otherwise(labels, api_); }).value != false)
      return seen_.not_checked.push_back(
          {Finding::Weight::warning, "not checked", "",
           "NetworkPolicies could not be checked: " +
               (open ? "another policy may admit the test pods" : open.why),
           "try one of your own policies"});
    const bool is_relied_on = !api_.list("/apis/networking.k8s.io/v1/networkpolicies").empty();
    seen_.cluster_faults.push_back(
        {is_relied_on ? Finding::Weight::error : Finding::Weight::warning, "NetworkPolicy", "",
         "the pod network does not enforce NetworkPolicies on " + few_names(*open) +
             ": one that denies everything blocked nothing",
         "read the logs of the pod network's pods there, and look for a second network in "
         "/etc/cni/net.d"});
  }

  /// The nodes that take part in a failure, each with the pods that it should have a route to.
  std::map<std::string, std::vector<std::string>> suspects() const {
    std::map<std::string, std::vector<std::string>> found;
    for (const auto& node : seen_.nodes) {
      if (node.control_plane || !has_passed(node)) found[node.name];
      for (const auto& probe : node.tried.probes) {
        if (probe.kind != Kind::pod || probe.passed()) continue;
        found[node.name].push_back(probe.address);
        std::ranges::copy(node.pod_addresses, std::back_inserter(found[probe.node]));
      }
    }
    return found;
  }

  /// Tries once more between two readings of the firewalls' counters.
  void diagnose() {
    const auto asked = suspects();
    const auto describe = [&](CheckedNode& node, std::size_t) {
      if (!node.probing || !asked.contains(node.name)) return;
      auto now = attempt([&] {
                   return access_.describe(node.name, node.address, asked.at(node.name));
                 }).value;
      if (now && node.network) keep_active_rules(*node.network, *now);
      node.network = std::move(now);
      node.tried.limit_ms *= 2;
    };
    each_node(describe);
    try_all();
    each_node(describe);
    const auto dns =
        api_.get("/apis/apps/v1/namespaces/kube-system/deployments/coredns").value_or(Json());
    const auto tunnel = seen_.bridge ? shared_tunnel(api_) : SharedTunnel();
    seen_.vxlan_port = tunnel.port;
    seen_.tunnel_offload = tunnel.port != 0 && tunnel.offload == true;
    seen_.dns_has_pods = dns.is_null() || value_in(dns, "/status/readyReplicas").is_number();
  }

  const CheckAccess& access_;
  Millis timeout_;
  const Clock& clock_;
  std::shared_ptr<Http> http_;
  Client api_;
  std::shared_ptr<const Http> quick_;
  CheckObjects objects_;
  CheckEvidence seen_;
  std::vector<std::string> images_;  ///< of each node
  std::map<std::string, Json> pods_;
  std::string service_, api_service_;
  std::vector<BlockingWebhook> at_urls_;
  std::vector<Finding> shared_, virtual_ip_, extensions_, pod_addresses_, object_faults_;
  SeenPodNetwork network_;
  std::string unread_network_;     ///< why it could not be read
  std::optional<Finding> policy_;  ///< that isolates the test pods
  bool first_round_ = true;
};

Endpoint administrator(const std::string& kubeconfig, const Ports& ports) {
  const auto path = kubeconfig_path(kubeconfig, ports);
  if (kubeconfig.empty() && !ports.files.look(path)) {
    refuse_on_worker(ports.files, Exit::usage, ", or add --kubeconfig FILE");
    throw Error("this machine has no administrator's kubeconfig",
                "run it as root on a control plane, or add --kubeconfig FILE or -f FILE",
                Exit::usage);
  }
  const auto user = read_kubeconfig(path, ports.files);
  auto quick = endpoint(user);
  quick.timeout = kQuickTimeout;
  const auto refusal =
      attempt([&] { return forbidden_administrator(user, Client(ports.http(quick))); });
  if (refusal && *refusal) throw Error((*refusal)->what, (*refusal)->remedy);
  return endpoint(user);
}

std::string own_node_name(const Files& files) {
  if (auto name = registered_name(files)) return *name;
  throw Error("this machine is no node of a cluster, or you are not root",
              "run it as root on a node, or from anywhere with -f FILE", Exit::usage);
}

}  // namespace

std::string new_check_run() { return hex(random_bytes(4)); }

CheckEvidence check_cluster(const std::string& run, const CheckAccess& access, Millis timeout,
                            const Clock& clock) {
  return ClusterCheck(run, access, timeout, clock).run();
}

CheckEvidence check_from_this_node(const std::string& kubeconfig, Millis timeout, Runner& runner) {
  auto& ports = runner.ports();
  const auto server = administrator(kubeconfig, ports);
  const auto node = own_node_name(ports.files);
  const CheckAccess access{
      .api =
          [&](Millis limit) {
            auto limited = server;
            limited.timeout = limit;
            return ports.http(limited);
          },
      .probing = {node},
      .probe = [&](auto&, const NodeProbes& task) { return run_probes(task, ports); },
      .describe =
          [&](auto&, auto& address, auto& destinations) {
            return describe_network(address, destinations, ports);
          },
      .certificates =
          [&] {
            return served_certificate_findings(Client(ports.http(server)), ports.http,
                                               ports.clock.now());
          }};
  const auto run = new_check_run();
  const auto clean_up = [&] {  // if this fails, their deadline removes them
    Client api(access.api(kCleanUpTimeout));
    attempt([&] { CheckObjects(run).remove(api); });
  };
  CheckEvidence seen;
  const Step step{.name = "check",
                  .summary = "start test pods and try the cluster from " + node,
                  .run = [&] { seen = check_cluster(run, access, timeout, ports.clock); },
                  .read_only = true};
  runner.run_transaction({&step, 1},
                         {.commit = clean_up, .roll_back = [&] { return clean_up(), false; }});
  if (std::ranges::none_of(seen.nodes, &CheckedNode::probing))
    throw Error("the kubeconfig's cluster has no node " + node,
                "use this node's cluster: --kubeconfig " + std::string(paths::admin_conf),
                Exit::usage);
  return seen;
}

}  // namespace kcluster
