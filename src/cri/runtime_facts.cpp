#include "cri/runtime_facts.h"

#include "base/json_in.h"

namespace kcluster {
namespace {

const RuntimeFacts* facts(const Cri& cri) { return dynamic_cast<const RuntimeFacts*>(&cri); }

/// Of the runtime that pods get unless they name another. runc's own default is cgroupfs.
std::string cgroup_driver(const Json& config) {
  const auto& containerd = value_in(config, "/containerd");
  const auto name = string_in(containerd, "/defaultRuntimeName");
  const auto& runtimes = value_in(containerd, "/runtimes");
  if (!runtimes.is_object() || !runtimes.contains(name)) return "";
  if (string_in(runtimes[name], "/runtimeType") != "io.containerd.runc.v2") return "";
  const auto& systemd = value_in(runtimes[name], "/options/SystemdCgroup");
  return systemd.is_boolean() && systemd.get<bool>() ? "systemd" : "cgroupfs";
}

/// containerd 2.1 replaced binDir by binDirs.
std::vector<std::string> plugin_directories(const Json& config) {
  std::vector<std::string> found;
  for (const auto& each : list_in(config, "/cni/binDirs")) found.push_back(string_in(each, ""));
  if (const auto one = string_in(config, "/cni/binDir"); found.empty() && !one.empty())
    found.push_back(one);
  return found;
}

}  // namespace

RuntimeSettings parse_settings(const std::string& config) {
  const auto root = parse_json(config);
  if (!root.is_object()) return {};
  return {string_in(root, "/sandboxImage"), cgroup_driver(root), plugin_directories(root)};
}

RuntimeSettings settings_of(const Cri& cri) {
  const auto* telling = facts(cri);
  return telling ? telling->settings() : RuntimeSettings{};
}

std::uint64_t image_size_of(const Cri& cri, const std::string& image) {
  const auto* telling = facts(cri);
  return telling ? telling->image_size(image) : 0;
}

}  // namespace kcluster
