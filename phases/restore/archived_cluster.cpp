#include "phases/restore/archived_cluster.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"
#include "manifest/kubelet_files.h"
#include "observe/etcd.h"
#include "observe/static_pods.h"
#include "phases/reconfigure/configure.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

std::vector<Arg> as_args(const std::vector<std::string>& command) {
  std::vector<Arg> args;
  for (const auto& flag : flags_of(command)) args.push_back({flag.name, flag.value});
  return args;
}

/// Those that kubeadm gives every kubelet.
bool is_usual_kubelet_flag(const std::string& name) {
  constexpr const char* kUsual[] = {"bootstrap-kubeconfig",       "config",     "hostname-override",
                                    "container-runtime-endpoint", "kubeconfig", "node-ip",
                                    "pod-infra-container-image"};
  return std::ranges::count(kUsual, name) > 0;
}

}  // namespace

const ArchivedNode& archived_control_plane(const BackupFile& backup) {
  if (!backup.archive())
    throw Error(backup.name() + " is a plain snapshot, which contains no keys",
                "--pki needs an archive created by `kcluster etcd backup`", Exit::usage);
  if (backup.archive()->files.size() == 1)
    throw Error(backup.name() + " cannot be restored with --pki: " + only_snapshot_reason,
                "restore it without --pki on a control plane of its cluster, or use an archive "
                "created there by `kcluster etcd backup`",
                Exit::usage);
  return *backup.node();
}

Config with_running_flags(Config config, const Files& files,
                          const std::vector<std::string>& kubelet_command) {
  const auto args_of = [&](const char* component) {
    const auto command =
        attempt([&] { return pod_command(manifest_pod(files, component), component); });
    return command && *command ? as_args(**command) : std::vector<Arg>{};
  };
  auto& cluster = config.cluster;
  cluster.api_server.extra_args = args_of("kube-apiserver");
  cluster.controller_manager.extra_args = args_of("kube-controller-manager");
  cluster.scheduler.extra_args = args_of("kube-scheduler");
  cluster.local_etcd.extra_args = args_of("etcd");
  config.init.node.kubelet_extra_args = as_args(kubelet_command);
  auto path = running_kubelet_flag(files, kubelet_command, "config");
  if (!path.starts_with('/')) path = paths::kubelet_config;
  const auto settings = attempt([&] { return first_mapping(files.read(path).value_or(""), path); });
  if (settings && *settings) config.kubelet = **settings;
  return config;
}

std::vector<Arg> kubelet_extra_args_in(const Files& files) {
  auto args = as_args(parse_kubelet_flags(files.read(paths::kubelet_flags).value_or("")));
  std::erase_if(args, [](const Arg& each) {
    return each.name == "container-runtime-endpoint" || each.name == "pod-infra-container-image";
  });
  return args;
}

std::vector<std::string> lacking_after_join(const ArchivedNode& archived,
                                            const ClusterConfiguration& cluster) {
  const auto& files = *archived.files();
  auto config = archived.configuration();
  const auto version = config.cluster.kubernetes_version;
  config.cluster = cluster;
  config.cluster.kubernetes_version = version;
  const auto around = usual_surroundings();
  std::vector<std::string> lacking;
  const auto edits = attempt([&] { return manual_edits(config, around, files); });
  for (const auto& edit : edits.value.value_or(std::vector<ManualChange>{}))
    if (edit.rule != ChangeRule::identity && edit.rule != ChangeRule::made)
      lacking.push_back(edit.component + (edit.kind == ManualChange::Kind::flag ? " --" : " ") +
                        edit.name);
  for (const auto& file : static_pod_files(files))
    if (!file.is_control_plane()) lacking.push_back("the static pod " + file.name());
  for (const auto& flag : flags_of(archived.record().kubelet_command))
    if (!is_usual_kubelet_flag(flag.name)) lacking.push_back("kubelet --" + flag.name);
  return lacking;
}

}  // namespace kcluster
