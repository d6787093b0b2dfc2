#include "phases/backup/timer_backup.h"

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "host/memory_stream.h"
#include "kubernetes/paths.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/remote_backup.h"
#include "status/backup_timer.h"

namespace kcluster {
namespace {

/// systemctl says only that the service has failed; its journal says why.
void run_backup_service(Remote& remote) {
  const auto service = std::string(etcd_backup_timer) + ".service";
  try {
    remote.step_of_program("take a backup", {"systemctl", "start", service});
  } catch (const Unreachable&) {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (const Error&) {
    throw Error(service + " has failed:\n" + mask_text(join(remote.journal(service), "\n")),
                "fix that, and run the same command again");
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
  if (backup.encrypts() && !opened.is_encrypted())
    throw Error(url + " is not encrypted, so it is not what the timer has uploaded",
                "find out who else writes to the bucket");
  require_sound(examine_snapshot(opened.snapshot(), opened.digest()), url);
  return {};
}

}  // namespace

void request_backup(Remote& control_plane) {
  control_plane.make_directory(paths::state);
  control_plane.upload(MemoryBytes(""), paths::backup_due);
}

void take_timer_backup(const MachinesFile& file, const std::string& control_plane, Fleet& fleet,
                       Runner& runner) {
  auto& remote = fleet.at(control_plane);
  request_backup(remote);
  run_backup_service(remote);
  const auto name = string_in(parse_json(remote.read(paths::last_backup)), "/file");
  const auto backup = file.backup.value_or(BackupSchedule());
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
