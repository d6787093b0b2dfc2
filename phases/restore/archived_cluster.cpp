#include "phases/restore/archived_cluster.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "config/join.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "observe/surroundings.h"
#include "phases/backup/archive.h"
#include "phases/backup/archived_files.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/rebuild.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

void require_node_files(const BackupFile& backup) {
  if (!backup.archive())
    throw Error(backup.name() + " is a plain snapshot, which contains no keys",
                "--pki needs an archive created by `kcluster etcd backup`", Exit::usage);
  if (backup.archive()->files.size() == 1)
    throw Error(backup.name() + " cannot be restored with --pki: " + only_snapshot_reason,
                "restore it without --pki on a control plane of its cluster, or use an archive "
                "created there by `kcluster etcd backup`",
                Exit::usage);
}

/// The kubelet would run them only if they suit the new machine, which kcluster cannot know.
void name_other_static_pods(const Files& archived, const Tell& sink) {
  for (const auto& name : archived.list(paths::manifests).value_or(std::vector<std::string>{})) {
    const auto path = Path(paths::manifests) / name;
    const auto is_it = [&](const char* pod) { return path == manifest_path(pod); };
    if (name.starts_with('.') || archived.list(path) ||
        std::ranges::any_of(kControlPlanePods, is_it))
      continue;
    tell(sink, {Event::Kind::warning, path.string(),
                "this static pod is not restored; the archive has it below files/"});
  }
}

}  // namespace

Config archived_configuration(const BackupFile& backup, const Files* archived, const Ports& ports) {
  require_node_files(backup);
  const auto stored = archived_text(*backup.archive(), backup.bytes(), archive::configuration_name);
  if (stored.empty() && !archived->look(manifest_path("kube-apiserver")))
    throw Error("the archive has neither a ClusterConfiguration nor an API server manifest",
                "restore its files by hand and run kcluster init on them", Exit::usage);
  Config config;
  if (!stored.empty()) config.cluster = load_stored_cluster(stored, archive::configuration_name);
  read_node_settings(*archived, config);
  if (stored.empty()) read_cluster_settings(*archived, config);
  name_other_static_pods(*archived, ports.tell);
  const auto whole = attempt([&] {
    auto around = observe_surroundings(config, *archived, ports.system, {});
    around.trust_folders.assign(trust_folder_candidates().begin(), trust_folder_candidates().end());
    return adopted(config, around, *archived);
  });
  if (whole) return *whole;
  tell(ports.tell, {Event::Kind::warning, "",
                    "manual changes to the archived manifests are not restored: " + whole.why});
  return config;
}

}  // namespace kcluster
