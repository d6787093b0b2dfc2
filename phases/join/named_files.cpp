#include "phases/join/named_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "host/mounts.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "phases/reconfigure/draft.h"
#include "pki/table.h"
#include "plan/certs/kubeconfigs.h"

namespace kcluster {
namespace {

/// A component creates its logs and its directories itself.
bool names_input(const std::string& flag, const std::string& value) {
  const bool is_output = flag.ends_with("-dir") || flag.ends_with("log-path") ||
                         flag == "log-file" || flag == "log-outputs";
  return value.starts_with('/') && value.find(',') == std::string::npos && !is_output;
}

std::string on_host(const std::string& path, const std::vector<HostPathMount>& volumes) {
  for (const auto& volume : volumes)
    if (lies_in(path, volume.mount_path))
      return (Path(volume.host_path) += path.substr(volume.mount_path.size())).lexically_normal();
  return path;
}

std::set<std::string> written_by_join(const ClusterConfiguration& cluster) {
  const auto& pki = cluster.certificates_dir;
  std::set<std::string> all{paths::encryption,   paths::encryption_config, paths::hardening,
                            paths::audit_policy, paths::authentication,    pki,
                            pki + "/sa.key",     pki + "/sa.pub"};
  for (const auto& row : certificate_table())
    for (const auto* ending : {"crt", "key"})
      all.insert(fmt::format("{}/{}.{}", pki, row.file, ending));
  for (const auto& row : kubeconfig_table())
    all.insert(fmt::format("{}/{}", paths::kubernetes, row.file));
  return all;
}

}  // namespace

std::vector<NeededPath> paths_named_by(const ClusterConfiguration& cluster) {
  std::vector<NeededPath> needed;
  auto known = written_by_join(cluster);
  const auto add = [&](const std::string& path, const std::string& reason) {
    if (known.insert(path).second) needed.push_back({path, reason});
  };
  const auto add_component = [&](const char* name, const ControlPlaneComponent& component) {
    for (const auto& flag : component.extra_args)
      if (names_input(flag.name, flag.value))
        add(on_host(flag.value, component.extra_volumes),
            fmt::format("--{} of {}", flag.name, name));
    for (const auto& volume : component.extra_volumes)
      if (volume.path_type == "File" || volume.path_type == "Directory")
        add(volume.host_path, fmt::format("the volume {} of {}", volume.name, name));
  };
  add_component("kube-apiserver", cluster.api_server);
  add_component("kube-controller-manager", cluster.controller_manager);
  add_component("kube-scheduler", cluster.scheduler);
  if (!cluster.external_etcd) add_component("etcd", {cluster.local_etcd.extra_args, {}, {}});
  return needed;
}

std::vector<Finding> check_named_files(const Files& files) {
  std::vector<Finding> missing;
  for (const auto* component : kKubernetesComponents)
    for (const auto& named : named_files(component, files))
      if (named.is_mounted && names_input(named.flag, named.path) && !files.look(named.path))
        missing.push_back({Finding::Weight::error, kNamedFilesCheck, "",
                           fmt::format("{} is missing, which --{} of {} names", named.path,
                                       named.flag, component),
                           "copy it from another control plane, then run the same command again"});
  return missing;
}

}  // namespace kcluster
