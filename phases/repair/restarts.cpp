#include "phases/repair/restarts.h"

#include <algorithm>

#include "base/text.h"
#include "config/machines.h"
#include "kubernetes/node_files.h"

namespace kcluster {
namespace {

/// A runtime that is down may have no socket that would show which one it is.
std::string runtime_name(const std::vector<Reversion>& reversions, const Examination& seen) {
  if (auto name = runtime_of_socket(seen.runtime.socket); !name.empty()) return name;
  const bool is_crio = std::ranges::any_of(reversions, [](const Reversion& each) {
    const auto* place = find_usual_place(each.file.path);
    return place && place->component == components::crio;
  });
  return is_crio ? "cri-o" : "containerd";
}

Result list_result(const char* name, const std::string& label,
                   const std::vector<std::string>& items) {
  return {name, items, items.empty() ? "" : label + ": " + join(items, ", ") + "\n"};
}

}  // namespace

Restarts plan_restarts(const std::vector<Reversion>& reversions, const Examination& seen) {
  Restarts restarts;
  std::set<std::string> on_node;
  bool restarts_runtime = false;
  for (const auto& [file, text] : reversions) {
    if (file.is_object() && !file.path.starts_with("service/")) restarts.addons.insert(file.reader);
    if (!file.is_object() && file.reader != readers::kubectl) on_node.insert(file.reader);
    restarts_runtime |= file.reader == readers::network ||
                        (file.reader == readers::runtime && !is_read_at_each_use(file.path));
    if (seen.manifest(file.reader)) restarts.static_pods.insert(file.reader);
  }
  // An API server that outlives its etcd needs minutes to recover.
  if (restarts.static_pods.contains("etcd")) restarts.static_pods.insert("kube-apiserver");
  if (restarts_runtime) {
    restarts.runtime = runtime_name(reversions, seen);
    restarts.may_restart_api_server = seen.manifest("kube-apiserver") != nullptr;
  }
  // Its restart also ends the back-off, of up to five minutes, of all that has crashed meanwhile.
  if (!on_node.empty()) restarts.kubelet = Restarts::Kubelet::if_safe;
  if (on_node.contains(readers::kubelet)) restarts.kubelet = Restarts::Kubelet::yes;
  return restarts;
}

std::vector<Result> restarts_results(const Restarts& restarts,
                                     const std::set<std::string>& others) {
  auto certain = others;
  certain.insert(restarts.static_pods.begin(), restarts.static_pods.end());
  certain.insert(restarts.addons.begin(), restarts.addons.end());
  if (!restarts.runtime.empty()) certain.insert(restarts.runtime);
  if (restarts.kubelet == Restarts::Kubelet::yes) certain.insert("kubelet");
  std::vector<std::string> possible;
  if (restarts.may_restart_api_server && !certain.contains("kube-apiserver"))
    possible.emplace_back("kube-apiserver");
  if (restarts.kubelet == Restarts::Kubelet::if_safe) possible.emplace_back("kubelet");
  return {list_result("restarts", "restarts", {certain.begin(), certain.end()}),
          list_result("mayRestart", "may restart", possible)};
}

}  // namespace kcluster
