#include "workloads/image_pulls.h"

#include <fnmatch.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/image_name.h"
#include "workloads/placement.h"
#include "workloads/replicas.h"
#include "workloads/survey.h"

namespace kcluster {
namespace {

/// More would fill the disks of a large cluster with images that they never run.
constexpr std::size_t kMostNodes = 3;

/// Without their node.
std::vector<ImagePull> pulls_of(const Json& pod) {
  const PodSummary summary(pod);
  if (!summary.is_evicted_by_drain() || !summary.ready || summary.workload.kind == "Pod") return {};
  std::vector<std::string> secrets;
  for (const auto& each : list_in(pod, "/spec/imagePullSecrets"))
    secrets.push_back(string_in(each, "/name"));
  std::vector<ImagePull> pulls;
  for (const auto* list : {"/spec/initContainers", "/spec/containers"})
    for (const auto& each : list_in(pod, list))
      if (const auto policy = string_in(each, "/imagePullPolicy"); policy != "Never")
        pulls.push_back({"", string_in(each, "/image"), policy == "Always",
                         summary.workload.title(), summary.workload.space, secrets});
  return pulls;
}

Placement nodes_except(const std::vector<std::string>& closed, const Client& api) {
  Placement placement;
  api.for_each("/api/v1/nodes", [&](const Json& node) {
    if (const auto name = string_in(node, "/metadata/name"); std::ranges::count(closed, name) == 0)
      placement.nodes[name] = node;
  });
  placement.volume_terms = volume_terms(api);
  return placement;
}

bool reports_image(const Json& node, const std::string& image) {
  const Json name = stored_image_name(image);
  return std::ranges::any_of(list_in(node, "/status/images"), [&](const Json& each) {
    const auto& names = list_in(each, "/names");
    return std::find(names.begin(), names.end(), name) != names.end();
  });
}

/// A key is a host, which may have wildcards, and the start of a path:
/// "https://*.example.org/team".
bool is_key_of(std::string key, const std::string& image) {
  if (const auto scheme = key.find("://"); scheme != std::string::npos) key.erase(0, scheme + 3);
  const auto slash = std::min(key.find('/'), key.size());
  auto host = key.substr(0, slash), path = key.substr(slash);
  if (path.starts_with("/v1/") || path.starts_with("/v2/")) path.erase(0, 3);
  if (host == "index.docker.io") host = "docker.io";
  const auto name = stored_image_name(image);
  const auto own_host = name.substr(0, name.find('/'));
  return std::ranges::count(host, '.') == std::ranges::count(own_host, '.') &&
         fnmatch(host.c_str(), own_host.c_str(), 0) == 0 &&
         name.substr(own_host.size()).starts_with(path);
}

RegistryLogin login_in(const Json& entry) {
  const auto pair = unbase64(string_in(entry, "/auth")).value_or("");
  if (const auto colon = pair.find(':'); colon != std::string::npos)
    return {pair.substr(0, colon), pair.substr(colon + 1)};
  return {string_in(entry, "/username"), string_in(entry, "/password")};
}

}  // namespace

std::vector<ImagePull> pulls_for_drain(const std::string& drained,
                                       const std::vector<std::string>& closed,
                                       const std::set<std::string>& reached, const Client& api) {
  auto pods = pods_on(drained, api);
  std::erase_if(pods, [](const Json& pod) { return pulls_of(pod).empty(); });
  if (pods.empty()) return {};
  const auto placement = nodes_except(closed, api);
  const Rescheduling rescheduling(placement);
  std::vector<ImagePull> pulls;
  for (const auto& pod : pods) {
    const auto destinations = rescheduling.destinations(PodSummary(pod));
    auto nodes = destinations;
    std::erase_if(nodes, [&](const std::string& each) { return !reached.contains(each); });
    nodes.resize(std::clamp<std::size_t>(nodes.size(), 1, kMostNodes), drained);
    for (auto pull : pulls_of(pod)) {
      const auto lacks_it = [&](const std::string& each) {
        return !reports_image(placement.nodes.at(each), pull.image);
      };
      // Its own node then asks the registry for those that the run cannot reach.
      if (nodes.front() == drained && std::ranges::any_of(destinations, lacks_it))
        pull.is_always_pulled = true;
      for (const auto& node : nodes) {
        pull.node = node;
        pulls.push_back(pull);
      }
    }
  }
  return pulls;
}

std::vector<RegistryLogin> logins_for(const std::string& image, const Json& secret) {
  const auto decoded = [&](const char* key) {
    return parse_json(unbase64(string_in(secret, key)).value_or(""));
  };
  const auto config = decoded("/data/.dockerconfigjson");
  const Json entries =
      config.is_object() ? value_in(config, "/auths") : decoded("/data/.dockercfg");
  std::vector<RegistryLogin> logins;
  if (entries.is_object())
    for (const auto& [key, entry] : entries.items())
      if (is_key_of(key, image)) logins.push_back(login_in(entry));
  return logins;
}

}  // namespace kcluster
