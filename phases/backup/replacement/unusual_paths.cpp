#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "host/mounts.h"
#include "kubernetes/paths.h"
#include "phases/backup/observe/file_collector.h"
#include "phases/backup/replacement/draft.h"

namespace kcluster::replacement {
namespace {

using Words = std::vector<std::string>;

/// Where everybody expects a restore to write.
constexpr const char* kUsualPlaces[] = {paths::kubernetes,
                                        paths::kubelet,
                                        paths::kubelet_defaults,
                                        paths::kubelet_sysconfig,
                                        paths::machine_setup,
                                        kHostsFile,
                                        "/etc/cni/net.d",
                                        "/etc/containerd",
                                        "/etc/containers",
                                        "/etc/crio",
                                        "/etc/docker/certs.d",
                                        "/etc/systemd/system/kubelet.service",
                                        "/etc/systemd/system/kubelet.service.d",
                                        "/etc/systemd/system/containerd.service.d",
                                        "/etc/systemd/system/crio.service.d"};

bool is_usual(const RestoredFile& file) {
  const auto is_in = [&](const char* place) { return lies_in(file.path, place); };
  return std::ranges::any_of(kUsualPlaces, is_in) ||
         std::ranges::any_of(kTrustStores, is_in, &TrustStore::directory) ||
         (file.kind == Stat::Kind::folder && is_system_path(file.path));
}

/// The new files and links of each directory. A new directory that stays empty has none.
std::map<Path, Words> unusual_entries(const Draft& draft) {
  std::set<Path> parents;
  for (const auto& file : draft.plan.files)
    for (auto above = file.path.parent_path(); above.has_filename(); above = above.parent_path())
      if (!parents.insert(above).second) break;
  std::map<Path, Words> entries;
  for (const auto& file : draft.plan.files) {
    if (is_usual(file) || draft.machine_files.look(file.path)) continue;
    if (file.kind != Stat::Kind::folder)
      entries[file.path.parent_path()].push_back(file.path);
    else if (!parents.contains(file.path))
      entries.try_emplace(file.path);
  }
  return entries;
}

}  // namespace

void name_unusual_paths(Draft& draft) {
  constexpr std::size_t kMostNamed = 4;  // in one directory
  Words named;
  for (const auto& [directory, paths] : unusual_entries(draft)) {
    if (paths.empty())
      named.push_back(directory / "");
    else if (paths.size() > kMostNamed)
      named.push_back(fmt::format("{} files in {}", paths.size(), directory.string()));
    else
      named.push_back(join(paths, ", "));
  }
  if (!named.empty()) draft.change("the restore also creates " + join(named, ", "));
}

}  // namespace kcluster::replacement
