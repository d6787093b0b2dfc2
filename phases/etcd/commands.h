#pragma once
#include <functional>

#include "observe/etcd.h"
#include "phases/backup/backup_file.h"
#include "workflow/runner.h"

namespace kcluster {

enum class EtcdEffect {
  reads,
  changes,
  pauses,  ///< members stop responding for a while, so the control planes take turns
};

/// Connects to etcd, with this node's settings where `named` has none, and runs `work` under the
/// locks that its effect needs.
void run_on_etcd(const EtcdSeen& named, EtcdEffect effect, Runner& runner,
                 const std::function<void(Etcd&)>& work);

void report_etcd_members(const Etcd& etcd, Ports& ports);
void report_etcd_status(const Etcd& etcd, std::size_t width, Ports& ports);
void report_etcd_alarms(const Etcd& etcd, Ports& ports);

/// `kcluster etcd verify`. The report is shown before a damaged backup ends in an Error.
void verify_backup(const BackupChoice& choice, Runner& runner,
                   const std::function<void()>& show_result);

/// `kcluster etcd decrypt`: verifies it, then writes it to a new file, or for "-" to `write_out`.
void decrypt_backup(const BackupChoice& choice, const std::string& target,
                    const std::function<void(std::string_view)>& write_out, Runner& runner);

}  // namespace kcluster
