#include "phases/etcd/take_backup.h"

#include <fmt/format.h>

#include "archive/archive.h"
#include "base/attempt.h"
#include "base/error.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "observe/backup.h"
#include "observe/stored_configuration.h"
#include "phases/advance.h"
#include "phases/reach.h"
#include "phases/etcd/archive.h"
#include "report/etcd.h"
#include "report/snapshot.h"
#include "status/last_backup.h"

namespace kcluster {
namespace {

Result rehearsal(const MemberHealth& member, const Path& path) {
  const auto size = member.status->db_size;
  return {"wouldSave",
          {{"member", member.member.name},
           {"endpoint", member.endpoint},
           {"bytes", size},
           {"file", path.string()}},
          fmt::format("would save the database of {} ({}, {} bytes) to {}\n",
                      member_label(member.member), member.endpoint, size, path.string())};
}

std::string configuration_if_told(Ports& ports) {
  const auto seen = attempt([&] {
    const Client api(ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files))));
    return stored_text(api, names::kubeadm_config, "ClusterConfiguration");
  });
  if (seen) return *seen;
  tell(ports.tell,
       {Event::Kind::warning, "", "the backup has no separate ClusterConfiguration: " + seen.why});
  return {};
}

ArchivePlan plan_archive(const Path& file, const EtcdHealth& health, Ports& ports) {
  auto seen = observe_backup(ports.files);
  for (const auto& warning : seen.warnings) tell(ports.tell, {Event::Kind::warning, "", warning});
  std::vector<EtcdMember> members;
  std::string version;
  for (const auto& each : health.members) {
    members.push_back(each.member);
    if (each.status) version = each.status->version;
  }
  ArchivePlan plan;
  plan.file = file;
  plan.files = std::move(seen.files);
  plan.about = seen.about();
  plan.about.update({{"etcdVersion", version}, {"members", members_result(members).value}});
  plan.configuration = configuration_if_told(ports);
  return plan;
}

SnapshotReport save(const BackupRequest& request, const Path& file, const BackupFrom& from,
                    const EtcdHealth& health, const SealSource* seal, Runner& runner) {
  auto& ports = runner.ports();
  const auto pace = told_advance("backup", ports.tell, runner.stop());
  if (request.snapshot_only) return save_snapshot(from, file, ports.files, pace, ports.tell);
  auto plan = plan_archive(file, health, ports);
  plan.seal = seal;
  const auto saved = save_archive(from, plan, ports.files, ports.clock, pace, ports.tell);
  if (!seal)
    tell(ports.tell, {Event::Kind::warning, file.string(),
                      "the backup contains the cluster's private keys: store it safely"});
  return saved;
}

/// For `kcluster status`. The backup is good without it.
void note(const SnapshotReport& saved, const Path& file, Runner& runner) {
  auto& ports = runner.ports();
  const auto noted = attempt([&] {
    runner.lock_node();
    note_backup({ports.clock.now(), file.string(), saved.contents.revision}, ports.files);
    return true;
  });
  if (!noted)
    tell(ports.tell,
         {Event::Kind::warning, "", "`kcluster status` will not show this backup: " + noted.why});
}

}  // namespace

void take_backup(const BackupRequest& request, const std::function<SealSource()>& read_key,
                 Runner& runner) {
  auto& ports = runner.observed();  // a dry run ends before anything is written
  const auto target = backup_target(request, ports.files, ports.clock.now());
  const auto reached = reach_etcd(request.access, ports.files);
  const auto etcd = ports.etcd(etcd_access(reached, ports.files));
  const auto health = look_at_health(*etcd);
  const auto member = backup_member(health);
  if (runner.dry_run()) {
    ports.report.results.push_back(rehearsal(member, target.file));
    return;
  }
  std::optional<SealSource> source;
  if (request.encrypt) source = read_key();
  const auto* seal = source ? &*source : nullptr;
  runner.record_change();
  if (target.folder) clear_left_backups(*target.folder, ports.files);
  tell(ports.tell,
       {Event::Kind::began, "backup", "the database of " + member_label(member.member)});
  const auto saved = save(request, target.file, {member.endpoint, *etcd}, health, seal, runner);
  tell(ports.tell, {Event::Kind::ended, "backup", "saved and verified"});
  note(saved, target.file, runner);
  ports.report.results.push_back(snapshot_result(saved, target.file.string()));
  prune_target(request, target, seal, ports);
}

BackupTarget backup_target(const BackupRequest& request, const Files& files, Time now) {
  const Path path = absolute(request.place);
  const auto seen = files.look(files.resolved(path));
  const bool is_folder = !path.has_filename() || (seen && seen->kind == Stat::Kind::folder);
  if (!is_folder && request.keep)
    throw Error(fmt::format("{} is not a directory", path.string()), "--keep needs a directory",
                Exit::usage);
  if (!is_folder) return {path, std::nullopt};
  return {path / backup_name(request.names(), now), path};
}

}  // namespace kcluster
