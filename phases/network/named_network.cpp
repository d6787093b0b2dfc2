#include "phases/network/named_network.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/rollout.h"
#include "kubernetes/image_name.h"
#include "phases/network/bridge.h"
#include "phases/network/read_manifests.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

struct FoundAgent {
  RunningNetwork running;
  Json daemon_set;
};

std::optional<FoundAgent> find_running_agent(const Client& api) {
  const auto all = api.list("/apis/apps/v1/daemonsets");
  for (const auto& agent : network_agents())
    for (auto set : all) {
      if (string_in(set, "/metadata/name") != agent.daemon_set) continue;
      set.update({{"apiVersion", "apps/v1"}, {"kind", "DaemonSet"}});  // a list leaves them out
      const auto tag = image_tag(string_in(set, "/spec/template/spec/containers/0/image"));
      return FoundAgent{
          {std::string(agent.network), string_in(set, "/metadata/namespace"), Version::parse(tag),
           value_in(set, "/status/updatedNumberScheduled") !=
               value_in(set, "/status/desiredNumberScheduled")},
          set};
    }
  return std::nullopt;
}

NetworkManifest read_published(const ManifestSource& source, const Ports& ports) {
  try {
    return read_manifest(source, ports);
  } catch (WrongChecksum& error) {
    error.remedy =
        "this is not the file that its project published, so check whether a proxy changes "
        "downloads; or get the manifests in another way, and name the files";
    throw;
  }
}

}  // namespace

std::optional<RunningNetwork> running_network(const Client& api) {
  const auto found = find_running_agent(api);
  if (!found) return std::nullopt;
  auto running = found->running;
  for (const auto& arg : list_in(found->daemon_set, "/spec/template/spec/containers/0/args"))
    if (string_in(arg, "").starts_with("--iface")) running.interface_args.push_back(arg);
  for (const std::string kind : {"adminnetworkpolicies", "baselineadminnetworkpolicies"})
    if (running.network == "calico")
      for (const auto& policy : api.list("/apis/policy.networking.k8s.io/v1alpha1/" + kind))
        running.admin_policies.push_back(kind + "/" + string_in(policy, "/metadata/name"));
  return running;
}

std::string foreign_network(const Client& api) {
  if (const auto found = find_running_agent(api)) return found->running.network;
  for (const auto& set : api.list("/apis/apps/v1/daemonsets"))
    if (const auto name = string_in(set, "/metadata/name");
        configures_cni(value_in(set, "/spec/template/spec")) && !has_builtin_network(api))
      return "that of the DaemonSet " + name;
  const bool has_operator =
      api.get("/apis/operator.tigera.io/v1/installations/default").has_value();
  return has_operator ? "calico" : "";
}

void refuse_second_network(const PodNetwork& wanted, const Client& api) {
  using Kind = PodNetworkChoice::Kind;
  const auto cni_file = cni_file_of(wanted);
  if (wanted.choice.kind == Kind::manifest && has_builtin_network(api))
    throw Error(
        "the cluster has the built-in pod network, and its pods would stay on that",
        cni_file == cni::calico_file
            ? std::string("to move it to Calico, ") + kMoveToCalico
            : "only a move to Calico is supported; for another network, create a new cluster",
        Exit::usage);
  if (cni_file.empty() || (wanted.choice.kind == Kind::bridge && bridge_wanted(api))) return;
  const auto running = foreign_network(api);
  const bool is_known = running_network(api).has_value() || running == "calico";
  if (running.empty() || running == lower(network_of_cni_file(cni_file)) ||
      (!is_known && wanted.choice.kind != Kind::bridge))
    return;
  throw Error(
      fmt::format("the cluster's pod network is {}, and kcluster does not replace it with {}",
                  running, network_of_cni_file(cni_file)),
      "choose the pod network `none` to leave it as it is, or remove it first", Exit::usage);
}

void download_release(PodNetwork& network, unsigned minor, const Ports& ports) {
  const auto* release = network.release;
  if (release == nullptr) return;
  for (const auto& source : release_sources(network)) {
    auto& objects = network.manifests.emplace_back(read_published(source, ports)).objects;
    if (!network.moves_from.empty())
      std::erase_if(objects, [](const Json& each) { return each.at("kind") == "ConfigMap"; });
    for (auto& object : objects)
      if (!network.moves_from.empty()) set_flannel_interface(network.interface_args, object);
  }
  if (release->newest != 0 && minor > release->newest)
    tell(ports.tell, {Event::Kind::notice, "pod network",
                      fmt::format("{} {} is only tested up to Kubernetes v1.{}, not with v1.{}",
                                  release->title, release->version, release->newest, minor)});
}

void await_release(const NetworkRelease& release, Millis limit, const Client& api,
                   const Clock& clock) {
  const auto missing = [&]() -> std::optional<std::string> {
    const auto found = find_running_agent(api);
    if (!found) return "its DaemonSet is gone";
    if (const auto& version = found->running.version;
        version && version != Version::parse(release.version))
      return "its DaemonSet still has " + version->text();
    auto reason = unfinished_rollout(found->daemon_set, api);
    return reason && is_within_max_unavailable(found->daemon_set, api) ? std::nullopt : reason;
  };
  clock.await(fmt::format("{} {} to run", release.title, release.version), limit, missing);
}

}  // namespace kcluster
