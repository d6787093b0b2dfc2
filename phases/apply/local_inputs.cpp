#include "phases/apply/local_inputs.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/attempt.h"
#include "phases/addons/sources.h"
#include "phases/apply/plan/file_alone.h"
#include "phases/backup/remote_backup.h"
#include "phases/network/read_manifests.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/inputs.h"

namespace kcluster {
namespace {

/// A directory may be a kustomization, which kubectl would build, perhaps from a URL.
bool is_read_without_network(const ManifestSource& source, const Ports& ports) {
  if (source.is_url()) return false;
  const auto stat = ports.files.look(ports.files.resolved(with_home(source.location, ports)));
  return !stat || stat->kind != Stat::Kind::folder;
}

}  // namespace

std::vector<Finding> faults_in_local_inputs(MachinesFile file, const Ports& ports) {
  std::vector<Finding> warnings;
  const auto check = [&](const char* key, const std::function<void()>& read) {
    if (const auto result = attempt(read); !result)
      warnings.push_back({Finding::Weight::warning, key, "", result.why, ""});
  };
  const auto is_remote = [&](const ManifestSource& source) {
    return !is_read_without_network(source, ports);
  };
  check("", [&] { read_setup_inputs(file, ports); });
  if (file.backup) check("backup", [&] { check_backup_keys(*file.backup, ports.files); });
  if (std::ranges::none_of(file.pod_network.sources, &ManifestSource::is_url))
    check("podNetwork", [&] { check_file_alone(file, read_pod_network(file.pod_network, ports)); });
  for (auto& addon : std::exchange(file.setup.addons, {}))
    check("addons", [&] {
      std::erase_if(addon.manifests, is_remote);
      file.setup.addons = {addon};
      read_addons(file, ports);
    });
  if (!file.bundle.empty()) check("install", [&] { open_file_bundle(file, ports); });
  return warnings;
}

}  // namespace kcluster
