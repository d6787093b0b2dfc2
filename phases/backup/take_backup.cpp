#include "phases/backup/take_backup.h"

#include <fmt/format.h>

#include <algorithm>

#include "archive/archive.h"
#include "base/attempt.h"
#include "base/error.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kube/renamed_host.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "node/advance.h"
#include "node/reach.h"
#include "observe/stored_configuration.h"
#include "phases/backup/archive.h"
#include "phases/backup/backup_destination.h"
#include "phases/backup/changes/keeper.h"
#include "phases/backup/drill_backup.h"
#include "phases/backup/observe/other_control_planes.h"
#include "phases/backup/report/snapshot.h"
#include "phases/backup/restore_gaps.h"
#include "phases/backup/stored_data.h"
#include "report/etcd.h"
#include "snapshot/stored_object.h"
#include "status/backup_timer.h"
#include "status/last_backup.h"
#include "workflow/cluster_lock.h"
#include "workflow/own_control_plane.h"

namespace kcluster {
namespace {

Result rehearsal(const MemberHealth& member, const std::string& path) {
  const auto size = member.status->db_size;
  return {"wouldSave",
          {{"member", member.member.name},
           {"endpoint", member.endpoint},
           {"bytes", size},
           {"file", path}},
          fmt::format("would save the database of {} ({}, {} bytes) to {}\n",
                      member_label(member.member), member.endpoint, size, path)};
}

Client api_without_retries(const Ports& ports) {
  return Client(ports.http(endpoint(read_kubeconfig(paths::admin_conf, ports.files))));
}

std::string configuration_if_told(Ports& ports) {
  const auto seen = attempt([&] {
    return stored_text(api_without_retries(ports), names::kubeadm_config, "ClusterConfiguration");
  });
  if (seen) return *seen;
  tell(ports.tell,
       {Event::Kind::warning, "", "the backup has no separate ClusterConfiguration: " + seen.why});
  return {};
}

void add_edits_of_others(const Ports& ports, std::vector<std::string>& warnings) {
  const auto edits = attempt([&] {
    return edits_of_other_control_planes(registered_name(ports.files).value_or(""),
                                         api_without_retries(ports));
  });
  if (edits)
    std::ranges::copy(*edits, std::back_inserter(warnings));
  else
    tell(ports.tell, {Event::Kind::warning, "",
                      "the other control planes were not compared with this one: " + edits.why});
}

ArchivePlan plan_archive(const Path& file, const EtcdHealth& health, Ports& ports) {
  const auto configuration = configuration_if_told(ports);
  auto seen = observe_and_try_backup(ports.files, configuration, ports.clock.now());
  if (!configuration.empty()) add_edits_of_others(ports, seen.warnings);  // else the API is down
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
  plan.configuration = configuration;
  ports.report.results.push_back({"gaps", seen.warnings, ""});
  return plan;
}

SnapshotReport save(const BackupRequest& request, BackupDestination& to, const BackupFrom& from,
                    const EtcdHealth& health, const SealSource* seal, Runner& runner) {
  auto& ports = runner.ports();
  const auto pace = told_advance("backup", ports.tell, runner.stop());
  if (request.snapshot_only) return save_snapshot(from, to.file(), to.files(), pace, ports.tell);
  auto plan = plan_archive(to.file(), health, ports);
  plan.seal = seal;
  auto saved = save_archive(from, plan, to.files(), ports.clock, pace, ports.tell);
  if (!seal)
    tell(ports.tell, {Event::Kind::warning, to.name(),
                      "the backup contains the cluster's private keys: store it safely"});
  return saved;
}

/// "" if etcd has no quorum, or stores the namespace kube-system encrypted or not at all.
std::string live_cluster_id(const EtcdHealth& health, const Etcd& etcd) {
  constexpr std::size_t kHead = 256;
  const std::string key = "/registry/namespaces/kube-system";
  if (health.quorum().margin() < 0) return "";
  const auto page = attempt([&] { return etcd.heads({key, "", 1}, kHead).heads; });
  if (!page || page->empty() || page->front().key != key) return "";
  return short_cluster_id(stored_uid(page->front().value));
}

/// One backup of an etcd that has responded.
class Backup {
 public:
  Backup(const BackupRequest& request, const Etcd& etcd, BackupDestination& destination,
         Runner& runner)
      : request_(request),
        etcd_(etcd),
        destination_(destination),
        runner_(runner),
        health_(look_at_health(etcd)),
        member_(backup_member(health_)) {}

  const MemberHealth& member() const { return member_; }

  /// Whether another control plane has taken the backup of this round; it then counts here, too.
  bool is_done_elsewhere() {
    auto& ports = runner_.ports();
    const auto live = live_cluster_id(health_, etcd_);
    const auto newest = destination_.adopt_newest(
        position(live.empty() ? etcd_cluster_id() : live, 0),
        [&](Time taken) { return is_next_run_ahead(request_.once_per, taken, ports.system); });
    if (!newest) return false;
    const auto& name = destination_.name();
    note({newest->taken, name, newest->position.revision});
    ports.report.results.push_back(
        {"takenAlready", name, "this round has its backup: " + name + "\n"});
    return true;
  }

  enum class Occasion { asked, gap };

  void take(const SealSource* seal, Occasion occasion) {
    auto& ports = runner_.ports();
    destination_.prepare();
    destination_.make_room([&] { return live_cluster_id(health_, etcd_); },
                           static_cast<std::uint64_t>(member_.status->db_size));
    tell(ports.tell,
         {Event::Kind::began, "backup", "the database of " + member_label(member_.member)});
    const auto saved =
        save(request_, destination_, {member_.endpoint, etcd_}, health_, seal, runner_);
    tell(ports.tell, {Event::Kind::ended, "backup", "saved and verified"});
    const auto taken =
        position(cluster_id(seal), std::max(saved.contents.revision, saved.contents.compacted));
    destination_.deliver(taken, seal);
    note({ports.clock.now(), destination_.name(), saved.contents.revision});
    ports.report.results.push_back(snapshot_result(saved, destination_.name()));
    ports.report.results.push_back({"cluster", taken.cluster, ""});
    ports.report.results.push_back({"history", taken.history, ""});
    ports.report.results.push_back({"hasQuorum", taken.has_quorum, ""});
    if (request_.keeps_changes) begin_changes(taken, seal, occasion);
    if (occasion == Occasion::gap) return;
    if (request_.drill) {
      const auto seen =
          drill_opened({.tolerates_unreadable = true}, written(seal), destination_.name(), runner_);
      require_drill_passed(seen, destination_.name());
      ports.report.results.push_back(
          {"drilled", true, drill_verdict(has_gaps() || !seen.has_read_everything()) + "\n"});
      ports.report.results.push_back({"hasReadEveryObject", seen.has_read_everything(), ""});
    }
    destination_.prune(seal);
  }

 private:
  /// The backup is good without them, and the timer then goes on with the one before.
  void begin_changes(const BackupPosition& taken, const SealSource* seal, Occasion occasion) {
    const auto begun = attempt([&] {
      ChangeKeeper(request_, etcd_, seal, runner_)
          .begin(Path(destination_.name()).filename(), std::max<std::int64_t>(taken.revision, 1),
                 occasion == Occasion::gap);
    });
    if (!begun)
      tell(runner_.ports().tell, {Event::Kind::warning, destination_.name(),
                                  "the changes after it are not saved: " + begun.why});
  }

  bool has_gaps() const {
    return std::ranges::any_of(runner_.ports().report.results, [](const Result& each) {
      return each.name == "gaps" && !each.value.empty();
    });
  }

  BackupFile written(const SealSource* seal) const {
    return {destination_.file(), seal, destination_.files()};
  }

  std::string etcd_cluster_id() const {
    return short_cluster_id(member_id_text(member_.status->cluster_id));
  }

  BackupPosition position(const std::string& cluster, std::int64_t revision) const {
    return {cluster, revision, etcd_cluster_id(), health_.quorum().margin() >= 0};
  }

  /// The UID outlasts a restore, unlike etcd's own ID.
  std::string cluster_id(const SealSource* seal) const {
    auto id = live_cluster_id(health_, etcd_);
    if (id.empty() && health_.quorum().margin() < 0)
      id = short_cluster_id(read_stored_data(written(seal).snapshot()).cluster);
    return id.empty() ? etcd_cluster_id() : id;
  }

  void note(const LastBackup& backup) {
    note_for_status(backup, BackupEvent::backup, runner_);
    auto& files = runner_.ports().files;
    if (files.look(paths::backup_due)) attempt([&] { files.remove(paths::backup_due); });
    if (!is_s3_url(request_.place)) return;
    note_for_status(backup, BackupEvent::upload, runner_);
    const auto conflict = destination_.warn_of_conflict();
    if (!request_.once_per.empty())
      attempt([&] { note_backup_conflict(conflict, runner_.ports().files); });
  }

  const BackupRequest& request_;
  const Etcd& etcd_;
  BackupDestination& destination_;
  Runner& runner_;
  EtcdHealth health_;
  MemberHealth member_;
};

/// Without an API nobody waits: two backups are better than none.
std::unique_ptr<ClusterLock> await_turn(Runner& runner) {
  auto& ports = runner.ports();
  auto plan = plan_cluster_lock(runner.command(), ports);
  plan.lease = "kcluster-backup";
  plan.patience = std::chrono::minutes(90);
  plan.away = Seconds(10);
  auto lock = std::make_unique<ClusterLock>(plan, ports.http, ports.clock, ports.tell);
  lock->acquire();
  return lock;
}

std::shared_ptr<Etcd> etcd_of(const BackupRequest& request, const Ports& ports) {
  auto access = etcd_access(reach_etcd(request.access, ports.files), ports.files);
  access.largest_response = kLargestEvent;
  return ports.etcd(access);
}

/// Returns why they cannot go on; "" if they are saved.
std::string try_to_save(ChangeKeeper& keeper) {
  try {
    keeper.save();
    return "";
  } catch (const ChangesEnded& ended) {
    return ended.what();
  }
}

}  // namespace

void note_for_status(const LastBackup& backup, BackupEvent event, Runner& runner) {
  auto& ports = runner.ports();
  const auto noted = attempt([&] {
    if (event == BackupEvent::backup) runner.lock_node();
    note_backup(backup, ports.files, event);
  });
  if (!noted && event == BackupEvent::backup)
    tell(ports.tell,
         {Event::Kind::warning, "", "`kcluster status` will not show this backup: " + noted.why});
}

void take_backup(const BackupRequest& request, const std::function<SealSource()>& read_key,
                 Runner& runner) {
  auto& ports = runner.observed();  // a dry run ends before anything is written
  const bool in_turn = !request.once_per.empty() && !runner.dry_run();
  const auto turn = in_turn ? await_turn(runner) : nullptr;
  BackupDestination destination(request, runner);
  const auto etcd = etcd_of(request, ports);
  Backup backup(request, *etcd, destination, runner);
  if (runner.dry_run())
    return ports.report.results.push_back(rehearsal(backup.member(), destination.name()));
  if (in_turn && !ports.files.look(paths::backup_due) && backup.is_done_elsewhere()) return;
  std::optional<SealSource> seal;
  if (request.encrypt) seal = read_key();
  runner.record_change();
  backup.take(seal ? &*seal : nullptr, Backup::Occasion::asked);
}

void save_changes(const BackupRequest& request, const std::function<SealSource()>& read_key,
                  Runner& runner) {
  auto& ports = runner.observed();
  runner.keep_no_log();
  const auto etcd = etcd_of(request, ports);
  const auto key = request.encrypt ? std::optional(read_key()) : std::nullopt;
  const auto* seal = key ? &*key : nullptr;
  ChangeKeeper keeper(request, *etcd, seal, runner);
  const auto gap = try_to_save(keeper);
  if (gap.empty()) return;
  const auto busy = keeper.prepare_backup(live_cluster_id(look_at_health(*etcd), *etcd));
  if (!busy.empty())
    return tell(ports.tell, {Event::Kind::notice, gap, "the next backup has to wait: " + busy});
  const auto turn = is_s3_url(request.place) ? await_turn(runner) : nullptr;
  if (ChangeKeeper after_turn(request, *etcd, seal, runner);
      turn && try_to_save(after_turn).empty())
    return;  // another control plane has closed the gap
  tell(ports.tell, {Event::Kind::notice, gap, "taking a backup"});
  BackupDestination destination(request, runner);
  runner.record_change();
  Backup(request, *etcd, destination, runner).take(seal, Backup::Occasion::gap);
}

}  // namespace kcluster
