#include "phases/reconfigure/address.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/cluster_info.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kube/renamed_host.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/cluster_objects.h"
#include "phases/reconfigure/cluster.h"
#include "phases/reconfigure/draft.h"
#include "status/health_probes.h"

namespace kcluster {

void move_control_plane(const std::string& from, const std::string& to, Files& files, Time now) {
  for (const auto& row : kServingCertificates) {
    if (!files.look(manifest_path(row.component))) continue;
    const auto command = component_command(row.component, files);
    const auto path = [&](const char* flag) { return flag_value(command, flag).value_or(""); };
    if (!path(row.certificate).empty())
      change_sans({path(row.certificate), path(row.key), path(row.ca)}, {to}, {from}, files, now);
  }
  const auto moved = [&](const std::string& text) { return replace_address(text, from, to); };
  for (const auto* component : kControlPlanePods) edit_file(files, manifest_path(component), moved);
  for (const auto* path : kControlPlaneKubeconfigs) edit_file(files, path, moved);
  edit_file(files, kubelet_config_file(files), moved);
}

void move_kubelet(const std::string& from, const std::string& to, Files& files) {
  const auto flag = kubelet_flag(files, "--node-ip");
  for (const auto& old : split(flag.value, ',')) {
    const auto ip = parse_ip(old);
    if (!ip || ip->unspecified() || ip->family != parse_ip(to)->family ||
        (!from.empty() && old != from))
      continue;
    for (const auto& path : {flag.path, kubelet_config_file(files)})
      edit_file(files, path,
                [&](const std::string& text) { return replace_address(text, old, to); });
  }
}

void keep_registered_name(const std::string& hostname, Files& files, const Tell& sink) {
  if (const auto renamed = renamed_host(files, hostname); renamed && !renamed->overridden) {
    add_kubelet_flag("--hostname-override=" + renamed->registered, files);
    tell(sink, {Event::Kind::notice, "host name",
                fmt::format("it is {} now; the node keeps its registered name {}", renamed->now,
                            renamed->registered)});
  }
  if (const auto still = renamed_host(files, hostname)) throw Error(still->what(), still->remedy());
}

void publish_address(const NodeChange& change, Client& api) {
  const auto rewrite = [&](Json& map) {
    for (auto& text : map["data"])
      text = replace_address(text, change.address_before, change.address_after);
  };
  api.change(system_config_map(names::kubeadm_config), rewrite);
  if (api.get(cluster_info_path))
    api.change(cluster_info_path, rewrite);  // the controller manager signs it again
  const auto proxy = system_config_map("kube-proxy");
  if (!api.get(proxy) || !api.get(kProxyDaemonSet)) return;
  api.change(proxy, rewrite);
  const auto kubeconfig = string_in(api.get(proxy).value_or(Json()), "/data/kubeconfig.conf");
  if (replace_address(kubeconfig, change.address_after, "") == kubeconfig) return;
  api.change(kProxyDaemonSet, [&](Json& daemons) {
    daemons[Json::json_pointer(kRestartPointer)] = change.id + " " + change.address_after;
  });
}

}  // namespace kcluster
