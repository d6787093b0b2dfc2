#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "observe/examine_parts.h"

namespace kcluster {
namespace {

constexpr int kUnauthorized = 401;

void read_configuration(const Files& files, Examination::Kubelet& kubelet) {
  attempt([&] { kubelet.config_file = kubelet_config_file(files); });
  const auto text = attempt([&] { return files.read(kubelet.config_file); });
  kubelet.has_config = !text || text->has_value();
  if (!text) kubelet.config_fault = text.why;
  if (!text || !*text) return;
  const auto root = attempt([&] { return one_mapping(**text, kubelet.config_file); });
  if (!root || !*root) {
    kubelet.config_fault = root ? "it is not a YAML object" : root.why;
    return;
  }
  kubelet.cluster_dns = string_in(**root, "/clusterDNS/0");
  const auto swap = (*root)->find("failSwapOn");
  kubelet.fail_swap_on = swap == (*root)->end() || !swap->is_boolean() || swap->get<bool>();
  const auto driver = (*root)->find("cgroupDriver");
  if (driver != (*root)->end() && driver->is_string())
    kubelet.cgroup_driver = driver->get<std::string>();
}

/// What the API server says to the token in bootstrap-kubelet.conf; "": it takes it, or is silent.
std::string ask_with_token(const ReadPorts& ports) {
  const auto answer = attempt([&] {
    auto peer = endpoint(read_kubeconfig(paths::bootstrap_kubelet_conf, ports.files));
    peer.timeout = ports.patience;
    return std::pair(peer.url, ports.http(peer)->get("/apis/certificates.k8s.io/v1").status);
  });
  if (!answer || answer->second != kUnauthorized) return "";
  return answer->first + " answers 401 Unauthorized";
}

}  // namespace

Examination::Kubelet examine_kubelet(const ReadPorts& ports, Unseen& unseen) {
  Examination::Kubelet kubelet;
  const auto state = attempt([&] { return ports.system.unit_file_state("kubelet"); });
  if (state)
    kubelet.unit_file = state->value_or("");
  else
    unseen.push_back("the kubelet's unit: " + state.why);
  kubelet.since =
      attempt([&] { return ports.system.running_since("kubelet"); }).value.value_or(std::nullopt);
  kubelet.was_stopped = !kubelet.since && was_stopped("kubelet", ports.system);
  read_configuration(ports.files, kubelet);
  attempt([&] { kubelet.has_usual_config = ports.files.look(paths::kubelet_config).has_value(); });
  kubelet.config_named_by = kubelet_flag(ports.files, "--config").path;
  for (auto& [path, text] : kubelet_flag_files(ports.files)) kubelet.flag_files[path] = text;
  kubelet.has_kubeconfig = ports.files.look(paths::kubelet_conf).has_value();
  kubelet.has_bootstrap = ports.files.look(paths::bootstrap_kubelet_conf).has_value();
  if (!kubelet.has_kubeconfig && kubelet.has_bootstrap)
    kubelet.bootstrap_refused = ask_with_token(ports);
  return kubelet;
}

}  // namespace kcluster
