#include "kubernetes/state_files.h"

#include <algorithm>
#include <filesystem>

#include "kubernetes/names.h"

namespace kcluster {
namespace {

using enum Operation;
using enum StateFile::Reset;

constexpr StateFile kFiles[] = {
    {"init.json", "init"},
    {"join.json", "join"},
    {kUpgradeJournal, "upgrade", removes, {reconfigure, endpoint, encryption, renewal}},
    {"upgrade/drain.json", "upgrade node --drain"},
    {"upgrade/static-pods.json", "upgrade node --drain"},
    {"upgrade/etcd.json", "upgrade"},
    {"upgrade/aside", "upgrade"},
    {"upgrade/files", "upgrade rollback"},
    {"upgrade/objects", "upgrade rollback"},
    {"upgrade/superseded.json", "upgrade rollback"},
    // Its backups are all that is left of the cluster's data.
    {"upgrade", "upgrade rollback", keeps},
    {"runtime-upgrade", "apply"},
    {"update", "reboot --update"},
    {kChangeJournal, "reconfigure", removes, {upgrade, endpoint, encryption, renewal}},
    {kRestoreJournal,
     "etcd restore",
     removes,
     {upgrade, reconfigure, endpoint, encryption, renewal}},
    {kRotationMap, "certs rotate-ca", not_on_node, {upgrade, reconfigure, encryption, join}},
    {"ca-rotation", "certs rotate-ca"},
    {"rotation.json", "certs rotate-ca"},
    {"previous-ca.crt", "etcd restore"},
    {"renewal.json", "certs renew"},
    {"restart-aside", "certs renew"},
    {"restarts-etcd.json", "certs renew"},
    {"certs-recovery.json", "certs recover"},
    {"certs-before", "certs recover"},
    {names::encryption, "encryption", not_on_node, {upgrade, reconfigure, ca_rotation, join}},
    {"encryption-aside", "encryption"},
    {"encryption-etcd.json", "encryption"},
    {"retired-keys", "etcd restore", keeps},  // older backups need them
    {"backups", "etcd restore", keeps},       // reset decides by what else is left of the cluster
    {"last-backup.json", "status"},
    {"last-upload.json", "status"},
    {"last-drill.json", "status"},
    {"last-changes.json", "status"},
    {"backup-conflict", "status"},
    {"timer-failures", "status"},
    {"monitor", "status"},
    {"access.json", "etcd restore"},
    {"backup-due", "etcd backup"},
    {"backup-timer", "etcd backup"},
    {"virtual-ip.json", "virtual-ip", stops_service},
    {"keepalived.conf", "virtual-ip", stops_service},
    {"api-balancer.json", "api-balancer", stops_service},
    {"haproxy.cfg", "api-balancer", stops_service},
    {"rest.json", "recover"},
    {"rest.lock", "recover"},
    {"user-phases", "the rollback of a user's phase"},
    {"last-healthy.json", "doctor"},
    {"reverted", "no command: it holds copies for the user"},
    {"history", "history"},
    {"undo", "no command of this release"},
    {"reset.json", "reset"},  // last, because a reset that is interrupted needs it
};

}  // namespace

std::span<const StateFile> state_files() { return kFiles; }

bool blocks(std::string_view state_file, Operation operation) {
  return std::ranges::any_of(state_files(), [&](const StateFile& each) {
    return each.name == state_file && each.blocked.contains(operation);
  });
}

std::vector<std::string> removed_by_reset(std::string_view directory) {
  std::vector<std::string> entries;
  for (const auto& each : state_files())
    if (const std::filesystem::path path(each.name);
        each.reset == StateFile::Reset::removes && path.parent_path() == directory)
      entries.push_back(path.filename());
  return entries;
}

}  // namespace kcluster
