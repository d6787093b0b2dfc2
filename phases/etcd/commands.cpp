#include "phases/etcd/commands.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "etcd/health.h"
#include "host/output_file.h"
#include "host/rfc3339.h"
#include "host/stream.h"
#include "node/advance.h"
#include "node/reach.h"
#include "phases/backup/report/snapshot.h"
#include "report/etcd.h"
#include "status/backup_timer.h"
#include "status/findings/etcd_space.h"

namespace kcluster {
namespace {

std::optional<Seconds> age_of(const ArchiveSeen& seen, const Clock& clock) {
  const auto made = parse_time(string_in(seen.manifest, "/created"));
  if (!made) return std::nullopt;
  return std::chrono::floor<Seconds>(clock.now() - *made);
}

}  // namespace

void run_on_etcd(const EtcdSeen& named, EtcdEffect effect, Runner& runner,
                 const std::function<void(Etcd&)>& work) {
  Ports& ports = runner.ports();
  const auto etcd = ports.etcd(etcd_access(reach_etcd(named, ports.files), ports.files));
  if (effect != EtcdEffect::reads) runner.record_change();
  const auto run = [&] { work(*etcd); };
  effect == EtcdEffect::pauses ? runner.with_cluster_lock(run) : run();
}

void report_etcd_members(const Etcd& etcd, Ports& ports) {
  const auto health = look_at_health(etcd);
  std::vector<EtcdMember> members;
  for (const auto& each : health.members) members.push_back(each.member);
  if (!health.list_fault.empty())
    tell(ports.tell, {Event::Kind::warning, "", "the list may be outdated: " + health.list_fault});
  ports.report.results.push_back(members_result(members));
}

void report_etcd_status(const Etcd& etcd, std::size_t width, Ports& ports) {
  auto health = look_at_health(etcd);
  add_quota_of_manifest(health, ports.files);
  ports.report.results.push_back(status_result(health, MemberColumns::all, width));
}

void report_etcd_alarms(const Etcd& etcd, Ports& ports) {
  ports.report.results.push_back(
      alarms_result(etcd.alarms(), etcd.members(Etcd::Reading::linearizable)));
}

void verify_backup(const BackupChoice& choice, Runner& runner,
                   const std::function<void()>& show_result) {
  auto& ports = runner.ports();
  const auto pace = told_advance("verify", ports.tell, runner.stop());
  auto checked = choice;
  checked.is_only_checked = true;
  const BackupFile backup(checked, runner, pace);
  backup.warn_of_gaps(backup.gaps(ports.clock.now()), ports.tell);
  if (const auto& seen = backup.archive())
    ports.report.results.push_back(archive_result(*seen, age_of(*seen, ports.clock)));
  const auto seen = examine_snapshot(backup.snapshot(), backup.digest(), pace);
  ports.report.results.push_back(snapshot_result(seen, backup.name()));
  const auto reach = backup.read_changes([](const KeyChange&) {});
  if (reach)
    ports.report.results.push_back(
        {"changes",
         {{"time", rfc3339(reach->time)}, {"revision", reach->revision}, {"fault", reach->fault}},
         fmt::format("its changes are intact up to {} (revision {})\n", rfc3339(reach->time),
                     reach->revision)});
  show_result();
  require_sound(seen, backup.name());
  if (reach && !reach->fault.empty() && choice.at.empty())
    throw Error("its later changes cannot be used: " + reach->fault,
                fmt::format("the backup itself is good; to begin the changes again, on a control "
                            "plane: systemctl start {}",
                            etcd_backup_timer));
}

void decrypt_backup(const BackupChoice& choice, const std::string& target,
                    const std::function<void(std::string_view)>& write_out, Runner& runner) {
  auto& ports = runner.observed();
  const auto path = absolute(target);
  // The target could be the only copy of another backup, or this one itself.
  const OutputKind kind{"empty",
                        [](const FileBytes&) { return false; },
                        {0600, Secrecy::secret},
                        "specify a new file, or - for standard output"};
  if (is_s3_url(target)) throw Error(target + " is not a local file", kind.remedy, Exit::usage);
  if (target != "-") output_path(target, kind, ports.files);
  const auto pace = told_advance("decrypt", ports.tell, runner.stop());
  const BackupFile backup(choice, runner, pace);
  const auto& bytes = backup.bytes();
  if (!backup.archive())
    require_sound(examine_snapshot(bytes, backup.digest(), pace), backup.name());
  const auto file = target == "-" ? nullptr : create_output(target, kind, ports.files);
  std::uint64_t done = 0;
  read_pieces(bytes, 0, bytes.size(), [&](std::string_view piece) {
    file ? file->append(piece) : write_out(piece);
    pace(done += piece.size(), bytes.size());
  });
  if (!file) return;
  file->keep();
  ports.report.results.push_back(
      {"decrypted",
       {{"backup", backup.name()}, {"file", path}, {"bytes", done}},
       "wrote " + path + "; it is not encrypted, and contains the cluster's secrets\n"});
}

}  // namespace kcluster
