#include "machines/timer_backup.h"

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "machines/login.h"
#include "machines/remote_backup.h"
#include "phases/etcd/backup_file.h"
#include "phases/etcd/backup_store.h"
#include "status/backup_timer.h"

namespace kcluster {
namespace {

/// systemctl says only that the service has failed; its journal says why.
void run_backup_service(Remote& remote) {
  const auto service = std::string(etcd_backup_timer) + ".service";
  try {
    remote.step("take a backup", {"systemctl", "start", service});
  } catch (const Unreachable&) {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    const auto log = remote.run(
        {"journalctl", "--unit", service, "--identifier=kcluster", "--lines=20", "--output=cat"});
    if (log.out.find("error: ") != std::string::npos) require_success({1, "", log.out});
    throw;
  }
}

/// Returns why it was not tried; "" if it opened.
std::string open_uploaded(const std::string& url, const BackupSchedule& backup, Runner& runner) {
  const auto key = private_key_at_hand(backup, runner.observed().files);
  if (backup.encrypts() && !key) return "its private key is not at hand";
  const auto listed =
      attempt([&] { return BackupStore(backup.destination, backup.store, runner).list(); });
  if (!listed) return listed.why;
  const auto read_key = [&](const std::string&, SealSource::Kind, Runner&) {
    return SealSource{SealSource::Kind::key_file, key ? key->clone() : Secret()};
  };
  const BackupFile opened({url, false, read_key, backup.store}, runner, {});
  require_sound(examine_snapshot(opened.snapshot(), opened.digest()), url);
  return {};
}

}  // namespace

void request_backup(Remote& control_plane) {
  require_success(control_plane.run({"mkdir", "-p", "-m", "700", paths::state}));
  require_success(control_plane.run({"touch", paths::backup_due}));
}

void take_timer_backup(const MachinesFile& file, const std::string& control_plane, Fleet& fleet,
                       Runner& runner) {
  auto& remote = fleet.at(control_plane);
  request_backup(remote);
  run_backup_service(remote);
  const auto name =
      string_in(Json::parse(remote.read(paths::last_backup), nullptr, false), "/file");
  const auto& backup = file.backup.value();
  if (backup.destination.empty() || !name.starts_with(S3Location::parse(backup.destination).url()))
    return;
  if (const auto why = open_uploaded(name, backup, runner); !why.empty())
    fleet.warn(control_plane, "the new backup was not opened from here: " + why +
                                  "; to test it: " + file.command("etcd verify"));
  else
    fleet.notify(control_plane, name + " was downloaded and verified" +
                                    (backup.encrypts() ? " with " + backup.key_file : ""));
}

}  // namespace kcluster
