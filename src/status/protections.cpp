#include "status/protections.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/s3_location.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "status/backup_timer.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

bool is_off_site(const std::string& place, const System& system) {
  return is_s3_url(place) || std::ranges::any_of(system.mounts(), [&](const Mounted& mount) {
           const bool is_network = mount.type.starts_with("nfs") || mount.type == "cifs";
           return is_network && (place + "/").starts_with(mount.point.string() + "/");
         });
}

}  // namespace

std::vector<MissingProtection> protections_missing_on_node(const Files& files,
                                                           const System& system) {
  const auto server = attempt([&] { return component_command("kube-apiserver", files); });
  if (!server || server->empty()) return {};
  std::vector<MissingProtection> missing;
  if (const auto place = backup_timer_place(files); !place)
    missing.push_back({"backups", "scheduled backups", "backup.enabled"});
  else if (!is_off_site(*place, system))
    missing.push_back({"offSiteBackups", "backups off the machine", "backup.destination"});
  if (!flag_value(*server, flag_names::encryption_config))
    missing.push_back({"encryption", "encrypted Secrets", "encryptSecrets"});
  return missing;
}

}  // namespace kcluster
