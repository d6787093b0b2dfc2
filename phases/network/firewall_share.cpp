#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/server_side.h"
#include "kubernetes/firewall.h"
#include "manifest/template.h"
#include "phases/network/firewall.h"
#include "status/firewall.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

/// The kubelet would read "$(" and "$$" in a command as its own syntax.
std::string start_script() {
  return replace_text(std::string(find_template("start-firewall.sh").text), "$(", "$$(");
}

std::vector<Json> firewall_objects(const std::string& pod_subnet,
                                   const std::string& service_subnet) {
  return fill_all("firewall", {{"version", firewall::version},
                               {"image", firewall::image},
                               {"script", start_script()},
                               {"pod_ranges", pod_subnet},
                               {"service_ranges", service_subnet}});
}

}  // namespace

bool has_firewall(const Client& api) {
  return is_firewall_on(builtin_network_map(api).value_or(Json()));
}

bool is_firewall_missing(const Client& api) { return !api.get(firewall::daemon_set_path); }

bool is_firewall_outdated(const Client& api) {
  const auto running = Version::parse(string_in(api.get(firewall::daemon_set_path).value_or(Json()),
                                                "/metadata/labels/app.kubernetes.io~1version"));
  return running && running < Version::parse(firewall::version);
}

void install_firewall(const std::string& pod_subnet, const std::string& service_subnet,
                      Client& admin) {
  const bool is_outdated = is_firewall_outdated(admin);
  for (const auto& object : firewall_objects(pod_subnet, service_subnet))
    if (is_outdated || !admin.get(admin.path_of(object))) admin.apply(object, kFieldManager);
}

void uninstall_firewall(Client& admin) {
  for (const auto& object : firewall_objects("", "")) admin.remove(admin.path_of(object));
}

Json firewall_pod_on(const std::string& node, const Client& api) {
  const auto pods = firewall_pods(api);
  const auto found = std::ranges::find(
      pods, node, [](const Json& pod) { return string_in(pod, "/spec/nodeName"); });
  return found == pods.end() ? Json() : *found;
}

void refuse_second_firewall(const Client& api) {
  for (const auto& set : api.list("/apis/apps/v1/daemonsets"))
    if (const auto name = string_in(set, "/metadata/name"); is_name_of_policy_agent(name))
      throw Error("the DaemonSet " + string_in(set, "/metadata/namespace") + "/" + name +
                      " seems to enforce NetworkPolicies already, and two firewalls would conflict",
                  "keep it, and leave kcluster's firewall off; or remove it and its rules first",
                  Exit::preflight);
}

std::string policies_that_begin(const Client& api) {
  std::vector<std::string> names;
  api.for_each("/apis/networking.k8s.io/v1/networkpolicies", [&](const Json& policy) {
    names.push_back(string_in(policy, "/metadata/namespace") + "/" +
                    string_in(policy, "/metadata/name"));
  });
  return names.empty() ? "the cluster has no NetworkPolicy yet"
                       : "these NetworkPolicies begin to apply: " + join(names, ", ");
}

}  // namespace kcluster
