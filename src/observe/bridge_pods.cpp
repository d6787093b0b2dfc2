#include "observe/bridge_pods.h"

#include "base/net.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {

std::set<std::string> sandboxes_on_bridge(const Files& files) {
  std::set<std::string> ids;
  for (const auto& name : files.list(cni::bridge_addresses).value_or(std::vector<std::string>{})) {
    const auto text =
        parse_ip(name) ? files.read(Path(cni::bridge_addresses) / name) : std::nullopt;
    if (text) ids.insert(text->substr(0, text->find_first_of("\r\n")));
  }
  return ids;
}

std::vector<Sandbox> pods_on_bridge(const Files& files, const Cri& runtime) {
  const auto ids = sandboxes_on_bridge(files);
  if (ids.empty()) return {};
  auto pods = runtime.pods();
  std::erase_if(pods, [&](const Sandbox& pod) { return !ids.contains(pod.id); });
  return pods;
}

}  // namespace kcluster
