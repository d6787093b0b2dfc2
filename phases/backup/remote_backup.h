#pragma once
#include "config/machines.h"
#include "machines/executor/executor.h"
#include "machines/executor/fleet.h"
#include "machines/transport/remote.h"
#include "phases/backup/backup_destination.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/backup_timer.h"

namespace kcluster {

/// Fills in what the command line leaves out from the file's `backup`: the location with its
/// destination, and the store's settings.
void use_store_of(const MachinesFile& file, std::string& location, S3Options& store);
/// The same for opening a backup, with the file's key unless one is given.
void use_backup_settings(const MachinesFile& file, BackupChoice& choice, std::string& key_file);

/// The content of its keyFile. With a public key, that may be kept elsewhere or be encrypted
/// itself.
std::optional<Secret> private_key_at_hand(const BackupSchedule& backup, const Files& files);

/// Throws Error (exit usage) if its key is unusable, or if its two keys are both at hand and are
/// not a pair.
void check_backup_keys(const BackupSchedule& backup, const Files& files);

/// What the file's `backup` asks of each control plane.
BackupTimerPlan plan_file_backups(const MachinesFile& file, const Ports& here);

/// What a machine would report with that timer.
BackupTimerState planned_timer_state(const BackupTimerPlan& plan, const std::string& program,
                                     const std::string& schedule);

/// Sends the timer's files, and installs it.
void schedule_backups(const MachinesFile& file, Remote& remote, const Ports& here);

struct RemoteBackup {
  const BackupRequest& request;
  const SealSource& seal;
  std::string key_flag;  ///< tells the machine what its input is: a key or a passphrase
  const Secret& input;
};

/// Takes the backup on the first control plane that can, and delivers it from this machine.
void back_up_remotely(const RemoteBackup& backup, const MachinesFile& file, Executor& executor);

/// Its dry run: asks the first control plane that could take the backup.
void try_backup_remotely(const std::string& place, const MachinesFile& file, Fleet& fleet,
                         Report& report);

}  // namespace kcluster
