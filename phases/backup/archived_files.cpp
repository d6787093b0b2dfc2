#include "phases/backup/archived_files.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "config/join.h"
#include "host/memory_files.h"
#include "host/mounts.h"
#include "kubernetes/paths.h"
#include "phases/backup/archive.h"
#include "pki/table.h"
#include "plan/certs/kubeconfigs.h"

namespace kcluster {
namespace {

/// Of a node, or of a component on it: made anew for the new one.
bool is_nodes_own(const Path& path, const ClusterConfiguration& cluster) {
  auto stem = path;
  stem.replace_extension();
  const auto is_leaf = [&](const CertificateRow& row) {
    return !row.authority.empty() && stem == Path(cluster.certificates_dir) / row.file;
  };
  const auto is_kubeconfig = [&](const KubeconfigRow& row) {
    return path == Path(paths::kubernetes) / row.file;
  };
  return lies_in(path, paths::manifests) || lies_in(path, paths::kubelet) ||
         path == paths::bootstrap_kubelet_conf ||
         std::ranges::any_of(kubeconfig_table(), is_kubeconfig) ||
         std::ranges::any_of(certificate_table(), is_leaf);
}

/// The directories whose files the control plane reads.
std::vector<Path> directories_of(const ClusterConfiguration& cluster) {
  std::vector<Path> all{paths::kubernetes, cluster.certificates_dir};
  const ControlPlaneComponent& api_server = cluster.api_server;
  for (const auto* component : {&api_server, &cluster.controller_manager, &cluster.scheduler})
    for (const auto& volume : component->extra_volumes) all.emplace_back(volume.host_path);
  for (auto& folder : all)
    if (!folder.has_filename()) folder = folder.parent_path();
  return all;
}

std::string text_of(const tar::Entry& entry, const FileBytes& bytes) {
  std::string text(entry.size, '\0');
  bytes.read(entry.offset, text);
  return text;
}

void require_free(const Path& path, const Secret& wanted, const Files& files) {
  const auto there = files.read(path);
  if (there && *there != wanted.reveal())
    throw Error(path.string() + " already exists and differs from the backup's",
                "restore to a machine without a cluster; to clean this one: kcluster reset",
                Exit::usage);
}

}  // namespace

std::optional<Path> archived_path(const tar::Entry& entry) {
  const std::string head = archive::files_folder;
  if (!entry.name.starts_with(head + "/")) return std::nullopt;
  const Path path(entry.name.substr(head.size()));
  return path == path.lexically_normal() ? std::optional(path) : std::nullopt;
}

std::vector<const tar::Entry*> cluster_files(const ArchiveSeen& archive,
                                             const std::string& configuration) {
  std::vector<const tar::Entry*> found;
  const auto stored =
      attempt([&] { return load_stored_cluster(configuration, archive::configuration_name); });
  const auto cluster = stored.value.value_or(ClusterConfiguration{});
  const auto directories = directories_of(cluster);
  for (const auto& entry : archive.files) {
    const auto path = archived_path(entry);
    if (!path || is_nodes_own(*path, cluster)) continue;
    if (configuration.find(path->string()) != configuration.npos ||
        std::ranges::any_of(directories, [&](const Path& each) { return lies_in(*path, each); }))
      found.push_back(&entry);
  }
  return found;
}

void put_cluster_files(const ArchiveSeen& archive, const FileBytes& bytes,
                       const std::string& configuration, Files& files, const Tell& sink) {
  const auto chosen = cluster_files(archive, configuration);
  for (const auto* entry : chosen)
    require_free(*archived_path(*entry), Secret(text_of(*entry, bytes)), files);
  for (const auto* entry : chosen) {
    const Secret text(text_of(*entry, bytes));
    const auto path = *archived_path(*entry);
    if (files.write(path, text.reveal(), {entry->mode & 0777, Secrecy::secret}))
      tell(sink, {Event::Kind::did, path.string(), "restored"});
  }
}

std::shared_ptr<const Files> archived_files(const ArchiveSeen& archive, const FileBytes& bytes) {
  auto files = std::make_shared<MemoryFiles>();
  for (const auto& entry : archive.files)
    if (const auto path = archived_path(entry))
      files->write(*path, Secret(text_of(entry, bytes)).reveal(), {0600, Secrecy::secret});
  return files;
}

std::string archived_text(const ArchiveSeen& archive, const FileBytes& bytes,
                          const std::string& name) {
  const auto* entry = archive.find(name);
  return entry ? text_of(*entry, bytes) : std::string();
}

}  // namespace kcluster
