#include "kube/wrong_node.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

bool is_worker(const Files& files) {
  const auto has = [&](const Path& path) { return files.look(path).has_value(); };
  return has(paths::kubelet_conf) && !has(paths::admin_conf) &&
         !has(Path(paths::pki) / "apiserver.crt") && !has(Path(paths::pki) / "ca.key") &&
         std::ranges::none_of(kControlPlanePods, [&](const std::string& pod) {
           return has(Path(paths::manifests) / (pod + ".yaml"));
         });
}

/// With its name, if /etc/hosts has one.
std::string named_host(const std::string& address, const Files& files) {
  for (const auto& line : split(files.read("/etc/hosts").value_or(""), '\n')) {
    auto words = split(replace_text(line.substr(0, line.find('#')), "\t", " "), ' ');
    std::erase(words, "");
    if (words.size() > 1 && words.front() == address) return words[1] + " (" + address + ")";
  }
  return address;
}

/// "": the kubelet goes through a balancer on this node.
std::string control_plane_of_worker(const Files& files) {
  const auto config =
      one_mapping(files.read(paths::kubelet_conf).value_or(""), paths::kubelet_conf);
  const auto url = string_in(config.value_or(Json()), "/clusters/0/cluster/server");
  const auto host = url_host(url);
  return host.empty() || is_loopback_host(host) ? "" : named_host(host, files);
}

}  // namespace

void refuse_on_worker(const Files& files, Exit exit, const std::string& further_remedy) {
  if (attempt([&] { return is_worker(files); }).value != true) return;
  const auto host = attempt([&] { return control_plane_of_worker(files); }).value.value_or("");
  throw Error("this node is a worker, and this command needs a control plane",
              (host.empty() ? "run it on a control plane" : "run it on the control plane " + host) +
                  further_remedy,
              exit);
}

}  // namespace kcluster
