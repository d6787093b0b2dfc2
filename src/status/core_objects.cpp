#include "status/core_objects.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/stored_yaml.h"
#include "kubernetes/names.h"
#include "kubernetes/remedy_commands.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

const std::string kRecreate = fmt::format("`{} --missing-objects`", remedy_commands::revert);

struct ObjectName {
  std::string_view kind, space, name;

  std::string title() const {
    return fmt::format("{} {}{}{}", kind, space, space.empty() ? "" : "/", name);
  }
  std::string path() const {
    const auto* group = kind.find("Role") != kind.npos ? "/apis/rbac.authorization.k8s.io/v1"
                        : kind == "Deployment" || kind == "DaemonSet" ? "/apis/apps/v1"
                                                                      : "/api/v1";
    return fmt::format("{}{}{}/{}s/{}", group, space.empty() ? "" : "/namespaces/", space,
                       lower(kind), name);
  }
};

constexpr ObjectName kDnsDeployment{"Deployment", "kube-system", "coredns"},
    kDnsService{"Service", "kube-system", "kube-dns"},
    kCorefile{"ConfigMap", "kube-system", "coredns"},
    kProxyDaemonSet{"DaemonSet", "kube-system", "kube-proxy"};

/// Objects that come together: while one of them is there, the cluster has had the others.
struct ObjectGroup {
  ObjectOwner owner;
  std::vector<ObjectName> needed;
  std::vector<ObjectName> traces = {};  ///< they show the same, but are not missed themselves
};

// Turning off the automatic approval of new nodes, or anonymous access to cluster-info, is a
// documented choice, so those bindings are not missed.
const ObjectGroup kObjectGroups[] = {
    {ObjectOwner::api_server,
     {{"ClusterRoleBinding", "", "system:kube-controller-manager"},
      {"ClusterRoleBinding", "", "system:kube-scheduler"}},
     {{"ClusterRole", "", "system:kube-scheduler"}}},
    {ObjectOwner::kube_proxy,
     {kProxyDaemonSet,
      {"ConfigMap", "kube-system", "kube-proxy"},
      {"ServiceAccount", "kube-system", "kube-proxy"},
      {"ClusterRoleBinding", "", "kubeadm:node-proxier"}}},
    {ObjectOwner::coredns,
     {kDnsDeployment,
      kDnsService,
      kCorefile,
      {"ServiceAccount", "kube-system", "coredns"},
      {"ClusterRole", "", "system:coredns"},
      {"ClusterRoleBinding", "", "system:coredns"}}},
    {ObjectOwner::kubeadm_config,
     {{"ConfigMap", "kube-system", names::kubeadm_config}},
     {{"Role", "kube-system", "kubeadm:nodes-kubeadm-config"}}},
    {ObjectOwner::kubelet_config,
     {{"ConfigMap", "kube-system", names::kubelet_config}},
     {{"Role", "kube-system", "kubeadm:kubelet-config"}}},
    {ObjectOwner::join,
     {{"ConfigMap", "kube-public", names::cluster_info},
      {"ClusterRoleBinding", "", "kubeadm:kubelet-bootstrap"},
      {"ClusterRoleBinding", "", "kubeadm:node-autoapprove-certificate-rotation"}},
     {{"ClusterRole", "", "kubeadm:get-nodes"}}},
};

Json object_or_null(const std::string& path, const Client& api) {
  return api.get_if_allowed(path).value_or(Json());
}

Json cluster_configuration(const Client& api) {
  const auto stored =
      attempt([&] { return stored_yaml(names::kubeadm_config, "ClusterConfiguration", api); });
  return stored.value.value_or(std::nullopt).value_or(Json());
}

bool has_ready_endpoints(const std::string& service, const Client& api) {
  const auto slices = object_or_null(
      "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices?labelSelector=kubernetes."
      "io%2Fservice-name%3D" +
          service,
      api);
  for (const auto& slice : list_in(slices, "/items"))
    for (const auto& endpoint : list_in(slice, "/endpoints"))
      if (value_in(endpoint, "/conditions/ready") != false) return true;
  return false;
}

const Json* dns_port_of(const Json& service) {
  constexpr int kDnsPort = 53;
  for (const auto& port : list_in(service, "/spec/ports"))
    if (value_in(port, "/port") == kDnsPort && string_in(port, "/protocol") == "UDP") return &port;
  return nullptr;
}

bool has_other_dns(const Client& api) {
  const auto services = object_or_null("/api/v1/namespaces/kube-system/services", api);
  const bool has_own_pods =
      value_in(object_or_null(kDnsDeployment.path(), api), "/status/readyReplicas") > 0;
  return std::ranges::any_of(list_in(services, "/items"), [&](const Json& each) {
    const auto name = string_in(each, "/metadata/name");
    return dns_port_of(each) && (name != kDnsService.name || !has_own_pods) &&
           has_ready_endpoints(name, api);
  });
}

/// Some pod networks can do its job, depending on their settings.
bool has_other_proxy(const Client& api) {
  const auto sets = object_or_null("/apis/apps/v1/daemonsets", api);
  for (const auto& each : list_in(sets, "/items"))
    for (const auto* word :
         {"cilium", "kube-router", "antrea", "kube-ovn", "ovnkube", "kube-proxy-"})
      if (string_in(each, "/metadata/name").find(word) != std::string::npos) return true;
  // A new Calico v3.33 stores its objects in the second group.
  for (const std::string group : {"crd.projectcalico.org/v1", "projectcalico.org/v3"})
    if (const auto felix = object_or_null("/apis/" + group + "/felixconfigurations/default", api);
        !felix.is_null())
      return value_in(felix, "/spec/bpfEnabled") == true;
  return false;
}

/// Also if the add-on runs, but another tool has installed it with objects of its own.
bool is_replaced(ObjectOwner owner, const std::vector<std::string>& gone, const Client& api) {
  if (owner != ObjectOwner::coredns && owner != ObjectOwner::kube_proxy) return false;
  const bool is_dns = owner == ObjectOwner::coredns;
  if (value_in(cluster_configuration(api), is_dns ? "/dns/disabled" : "/proxy/disabled") == true)
    return true;
  const auto& workload = is_dns ? kDnsDeployment : kProxyDaemonSet;
  if (const auto live = object_or_null(workload.path(), api); !live.is_null())
    return value_in(live, "/metadata/labels").contains("app.kubernetes.io/managed-by") ||
           string_in(live, "/spec/template/spec/serviceAccountName") != workload.name ||
           (is_dns && gone == std::vector{kDnsService.title()} && has_other_dns(api));
  return is_dns ? has_other_dns(api) : has_other_proxy(api);
}

std::string pairs_text(const Json& labels) {
  std::vector<std::string> pairs;
  if (labels.is_object())
    for (const auto& [key, value] : labels.items())
      pairs.push_back(key + "=" + string_in(value, ""));
  return join(pairs, ",");
}

bool serves_port(const Json& deployment, const Json& target) {
  const auto& ports = list_in(deployment, "/spec/template/spec/containers/0/ports");
  return ports.empty() || std::ranges::any_of(ports, [&](const Json& each) {
           return value_in(each, "/containerPort") == target || value_in(each, "/name") == target;
         });
}

/// "": nothing is wrong with it.
std::string dns_service_fault(const Json& deployment, const Client& api) {
  const auto service = object_or_null(kDnsService.path(), api);
  if (service.is_null()) return "";
  const auto* port = dns_port_of(service);
  if (!port) return "the Service kube-dns has no \"port\" 53 with the \"protocol\" UDP";
  const auto &selector = value_in(service, "/spec/selector"),
             &labels = value_in(deployment, "/spec/template/metadata/labels");
  const auto matches = [&](const auto& each) {
    return labels.value(each.key(), Json()) == each.value();
  };
  bool selects = selector.is_object() && labels.is_object();
  if (selects)
    for (const auto& each : selector.items()) selects = selects && matches(each);
  if (!selects)
    return has_ready_endpoints("kube-dns", api)
               ? ""
               : fmt::format(
                     "the Service kube-dns has no endpoints: its selector is \"{}\", but "
                     "the pods of CoreDNS have \"{}\"",
                     pairs_text(selector), pairs_text(labels));
  const auto& target = value_in(*port, "/targetPort");
  if (serves_port(deployment, target)) return "";
  return "the Service kube-dns has the targetPort " + target.dump() +
         ", where CoreDNS does not listen";
}

std::string corefile_fault(const Client& api) {
  const auto corefile = string_in(object_or_null(kCorefile.path(), api), "/data/Corefile");
  const auto domain = string_in(cluster_configuration(api), "/networking/dnsDomain");
  for (const auto& line : split(corefile, '\n')) {
    auto words = split(trim(line), ' ');
    if (words.front() != "kubernetes" || words.size() < 2 || words[1] == "{") continue;
    std::ranges::for_each(words, [](auto& word) { word.erase(word.find_last_not_of('.') + 1); });
    if (domain.empty() || std::ranges::count(words, domain) > 0 || words[1].starts_with("{$"))
      return "";
    if (corefile.find("kubernetes " + domain) == corefile.npos &&
        corefile.find("import ") == corefile.npos)
      return fmt::format("the Corefile serves \"{}\" instead of the cluster's domain {}", words[1],
                         domain);
  }
  return "";
}

}  // namespace

Finding MissingObject::finding() const {
  constexpr const char* kEffects[] = {"names in the cluster will not resolve",
                                      "Services will not work",
                                      "no node can join or upgrade",
                                      "no node can join or upgrade",
                                      "nodes cannot join, or renew their certificates",
                                      "the control plane lacks its permissions"};
  const bool is_dns = owner == ObjectOwner::coredns, is_proxy = owner == ObjectOwner::kube_proxy;
  const auto remedy = title == kProxyDaemonSet.title()  ? "`kcluster init phase addon kube-proxy`"
                      : title == kDnsDeployment.title() ? "`kcluster init phase addon coredns`"
                                                        : kRecreate;
  return {Finding::Weight::error,
          is_dns     ? kDnsFinding
          : is_proxy ? kProxyFinding
                     : "cluster object",
          "", fmt::format("the {} is missing, so {}", title, kEffects[static_cast<int>(owner)]),
          remedy};
}

std::vector<MissingObject> missing_objects(const Client& api) {
  std::vector<MissingObject> missing;
  for (const auto& group : kObjectGroups) {
    std::vector<std::string> gone;
    bool has_any = false;
    for (const auto& each : group.needed) {
      const auto presence = api.look(each.path());
      if (presence == Presence::absent) gone.push_back(each.title());
      has_any |= presence == Presence::present;
    }
    const auto is_there = [&](auto& each) { return api.look(each.path()) == Presence::present; };
    if (gone.empty() ||
        !(group.traces.empty() ? has_any : std::ranges::any_of(group.traces, is_there)) ||
        is_replaced(group.owner, gone, api))
      continue;
    for (const auto& each : group.needed)
      if (std::ranges::count(gone, each.title()) > 0)
        missing.push_back({group.owner, each.title(), each.kind == "ServiceAccount"});
  }
  return missing;
}

std::optional<Finding> dns_scaled_to_zero(const Client& api) {
  if (value_in(object_or_null(kDnsDeployment.path(), api), "/spec/replicas") != 0 ||
      has_other_dns(api))
    return std::nullopt;
  return Finding{Finding::Weight::error, kDnsFinding, "", "CoreDNS is scaled to zero",
                 "`kubectl -n kube-system scale deployment coredns --replicas=2`"};
}

std::vector<Finding> broken_addons(const Client& api) {
  std::vector<Finding> faults;
  const auto add = [&](const char* name, const std::string& what, const char* object) {
    if (!what.empty())
      faults.push_back({Finding::Weight::error, name, "", what,
                        fmt::format("`{} {}`", remedy_commands::revert, object)});
  };
  const auto proxy = object_or_null(kProxyDaemonSet.path(), api);
  if (value_in(proxy, "/status/desiredNumberScheduled") == 0 &&
      value_in(proxy, "/status/observedGeneration").is_number() && !has_other_proxy(api))
    add(kProxyFinding,
        fmt::format("kube-proxy runs on no node; its nodeSelector is \"{}\"",
                    pairs_text(value_in(proxy, "/spec/template/spec/nodeSelector"))),
        "daemonset/kube-proxy");
  if (const auto dns = object_or_null(kDnsDeployment.path(), api);
      value_in(dns, "/spec/replicas") > 0) {
    add(kDnsFinding, dns_service_fault(dns, api), "service/kube-dns");
    add(kDnsFinding, corefile_fault(api), "configmap/coredns");
  }
  return faults;
}

std::vector<Finding> core_object_faults(const Client& api) {
  std::vector<Finding> faults;
  for (const auto& each : missing_objects(api)) faults.push_back(each.finding());
  if (const auto scaled = dns_scaled_to_zero(api)) faults.push_back(*scaled);
  std::ranges::move(broken_addons(api), std::back_inserter(faults));
  return faults;
}

std::vector<Finding> failing_addon_pods(const Client& api) {
  std::vector<Finding> faults;
  for (const auto& [name, label] :
       {std::pair{kProxyFinding, "kube-proxy"}, {kDnsFinding, "kube-dns"}}) {
    const auto pods = object_or_null(
        fmt::format("/api/v1/namespaces/kube-system/pods?limit=500&labelSelector=k8s-app%3D{}",
                    label),
        api);
    for (const auto& pod : list_in(pods, "/items")) {
      const auto reason = string_in(pod, "/status/containerStatuses/0/state/waiting/reason");
      if (!reason.ends_with("BackOff") && reason.find("Err") == reason.npos) continue;
      const auto node = string_in(pod, "/spec/nodeName");
      faults.push_back({Finding::Weight::error, name, node,
                        fmt::format("the pod kube-system/{} on {} fails with {}",
                                    string_in(pod, "/metadata/name"), node, reason),
                        "see why: `kcluster doctor`"});
      break;
    }
  }
  return faults;
}

std::optional<Finding> forbidden_administrator(const Kubeconfig& user, const Client& api) {
  const auto name = attempt([&] {
    return Certificate::parse(user.certificate, "the kubeconfig").front().subject().common_name;
  });
  if (name.value != "kubernetes-admin" || api.look("/api/v1/nodes?limit=1") != Presence::forbidden)
    return std::nullopt;
  return Finding{Finding::Weight::error, "administrator", "",
                 "the API server answers 403 Forbidden to the administrator of admin.conf",
                 fmt::format("on the first control plane, {} restores the permissions with "
                             "super-admin.conf",
                             kRecreate)};
}

}  // namespace kcluster
