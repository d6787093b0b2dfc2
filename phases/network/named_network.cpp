#include "phases/network/named_network.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "kube/rollout.h"
#include "kubernetes/image_name.h"
#include "phases/network/read_manifests.h"

namespace kcluster {
namespace {

struct NetworkAgent {
  std::string_view daemon_set, network;
};
constexpr NetworkAgent kNetworkAgents[] = {
    {"calico-node", "calico"}, {"kube-flannel-ds", "flannel"}, {"canal", "canal"},
    {"cilium", "cilium"},      {"weave-net", "weave"},         {"antrea-agent", "antrea"},
};

struct FoundAgent {
  RunningNetwork running;
  Json daemon_set;
};

std::optional<FoundAgent> find_network_agent(const Client& api) {
  const auto all = api.list("/apis/apps/v1/daemonsets");
  for (const auto& agent : kNetworkAgents)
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
  } catch (Error& error) {
    if (std::string_view(error.what()).find(" has the SHA-256 ") != std::string_view::npos)
      error.remedy =
          "this is not the file that its project published, so check whether a proxy changes "
          "downloads; or get the manifests in another way, and name the files";
    throw;
  }
}

}  // namespace

std::optional<RunningNetwork> running_network(const Client& api) {
  const auto found = find_network_agent(api);
  return found ? std::optional(found->running) : std::nullopt;
}

void download_release(PodNetwork& network, unsigned minor, const Ports& ports) {
  const auto* release = network.release;
  if (release == nullptr) return;
  for (const auto& source : release_sources(network)) {
    auto& objects = network.manifests.emplace_back(read_published(source, ports)).objects;
    if (!network.moves_from.empty())
      std::erase_if(objects, [](const Json& each) { return each.at("kind") == "ConfigMap"; });
  }
  if (release->newest != 0 && minor > release->newest)
    tell(ports.tell, {Event::Kind::notice, "pod network",
                      fmt::format("{} {} is only tested up to Kubernetes v1.{}, not with v1.{}",
                                  release->title, release->version, release->newest, minor)});
}

void await_release(const NetworkRelease& release, Millis limit, const Client& api,
                   const Clock& clock) {
  const auto missing = [&]() -> std::optional<std::string> {
    const auto found = find_network_agent(api);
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
