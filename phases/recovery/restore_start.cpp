#include "phases/recovery/restore_start.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <span>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/s3_location.h"
#include "base/text.h"
#include "config/machines.h"
#include "etcd/etcd.h"
#include "host/rfc3339.h"
#include "host/stream.h"
#include "host/temporary_file.h"
#include "kube/join_command.h"
#include "kube/kubeconfig.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/paths.h"
#include "machines/executor/members.h"
#include "machines/transport/remote.h"
#include "node/reach.h"
#include "phases/apply/bundle_needs.h"
#include "phases/apply/plan/planner.h"
#include "phases/apply/survey.h"
#include "phases/backup/backup_file.h"
#include "phases/backup/backup_names.h"
#include "phases/backup/backup_store.h"
#include "phases/backup/replacement/plan.h"
#include "phases/backup/stored_data.h"
#include "phases/recovery/backup_images.h"
#include "phases/recovery/original_cluster.h"
#include "phases/recovery/plan/fleet.h"
#include "phases/recovery/replacements.h"
#include "phases/recovery/restore_run.h"
#include "phases/restore/agent_calls.h"
#include "phases/restore/archived_cluster.h"
#include "phases/restore/isolate.h"
#include "phases/restore/loss.h"
#include "phases/restore/lost_writes.h"
#include "phases/restore/pod_addresses.h"
#include "phases/restore/workflow.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/recovery.h"
#include "plan/machines/survey.h"
#include "plan/restore/plan.h"
#include "report/columns.h"
#include "report/tokens.h"
#include "snapshot/contents.h"
#include "snapshot/verify.h"
#include "workflow/runner.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

constexpr const char* kFromMember = "--from-member";

/// An encrypted file may be read by only one thread at a time.
class LockedBytes : public FileBytes {
 public:
  LockedBytes(const FileBytes& below, std::mutex& lock) : below_(below), lock_(lock) {}

  std::uint64_t size() const override { return below_.size(); }
  void read(std::uint64_t offset, std::span<char> into) const override {
    const std::lock_guard held(lock_);
    below_.read(offset, into);
  }

 private:
  const FileBytes& below_;
  std::mutex& lock_;
};

class RecoveryStart {
 public:
  RecoveryStart(const ClusterRestoreOptions& options, Executor& executor, Members& members)
      : options_(options),
        executor_(executor),
        members_(members),
        runner_(members.runner),
        file_(members.file),
        survivors_(surviving_control_planes(members.survey)),
        staged_(members.here.files),
        pace_([stop = members.runner.stop()](std::uint64_t, std::uint64_t) {
          if (stop.stop_requested()) throw Interrupted();
        }) {}

  std::optional<ApprovedRecovery> run() {
    const auto& clock = members_.here.clock;
    const auto start = clock.now();
    if (!rehearses()) look_at_etcd();
    options_.from_member ? fetch_member() : open_named();
    const auto seen = examine_snapshot(backup_->snapshot(), backup_->digest(), pace_);
    require_sound(seen, name_);
    stored_ = read_stored_data(backup_->snapshot());
    const auto recovery = plan(seen);
    if (recovery.onto_new_machine)
      replacements_ = plan_replacements(archived_control_plane(*backup_), recovery, members_);
    backup_->warn_of_gaps(replacements_.gaps, members_.here.tell);
    members_.fleet.refuse_if_unfit(recovery.onto_new_machine || rehearses()
                                       ? new_machine_faults(seen)
                                       : survivor_faults(recovery));
    return show_and_restore(recovery, seen, start);
  }

 private:
  static Finding fault(const std::string& name, const std::string& what,
                       const std::string& remedy) {
    return {Finding::Weight::error, name, "", what, remedy};
  }

  bool rehearses() const { return options_.restore.choices.rehearsal != Rehearsal::none; }

  void look_at_etcd() {
    if (survivors_.empty()) return;
    if (file_.config.cluster.external_etcd)
      throw Error(
          fmt::format("this cluster's etcd is external, and {} still has its control plane",
                      survivors_.front()),
          "restore etcd on its own machines with `etcdutl snapshot restore`, and restart the "
          "API servers; to replace a lost machine: " +
              file_.command("apply") + " --replace NAME",
          Exit::usage);
    members_.fleet.refuse_if_unfit(identity_faults(members_.survey));
    for (const auto& name : survivors_)
      if (auto known = attempt([&] {
            return members_known_to(name, members_.survey, members_.fleet,
                                    options_.restore.choices.without);
          })) {
        known_ = *known;
        return;
      }
  }

  void open_named() {
    auto choice = options_.restore.backup;
    choice.prefers_latest = !known_.has_quorum;  // a living cluster is restored to undo something
    backup_.emplace(choice, runner_, pace_);
    name_ = backup_->name();
    archived_ = backup_->source({}).archived;
  }

  /// Of several survivors, the one with the newest data.
  void fetch_member() {
    if (survivors_.empty())
      throw Error("no control plane has the cluster's data any more",
                  "restore a backup: " + file_.command("etcd restore") + " BACKUP", Exit::usage);
    if (known_.has_quorum)
      throw Error("etcd has its quorum, so there is nothing to recover",
                  "to replace a lost control plane: " + file_.command("apply") + " --replace NAME",
                  Exit::usage);
    if (known_.may_have_quorum()) {
      const auto unchecked = unchecked_quorum_in(file_, members_.survey, known_);
      throw Error(unchecked.name + ": " + unchecked.what, unchecked.remedy);
    }
    agent::EtcdCopy best;
    std::string source, why;
    for (const auto& name : survivors_) {
      const auto copy = attempt([&] { return members_.fleet.at(name).call(agent::copy_etcd); });
      if (!copy) members_.fleet.warn(name, "its data cannot be used: " + (why = copy.why));
      if (!copy || (!source.empty() && copy->data.revision <= best.data.revision)) continue;
      best = *copy;
      source = name;
    }
    if (source.empty())
      throw Error("no member's data can be used: " + why,
                  "restore a backup: " + file_.command("etcd restore") + " BACKUP");
    const auto path = temporary_directory(members_.here) / "member.db";
    const auto file = staged_.create(path, {});
    members_.fleet.at(source).download(best.path,
                                       [&](std::string_view piece) { file->append(piece); });
    backup_.emplace(path, nullptr, staged_, Digest::optional);
    name_ = "the data of " + source;
    member_ = best.data;
    if (!member_.log_fault.empty())
      members_.fleet.warn(source, "its log cannot be replayed to the end: " + member_.log_fault);
  }

  ClusterRecovery plan(const SnapshotReport& seen) const {
    std::set<std::string> names(known_.all.begin(), known_.all.end());
    const auto previous = names.empty() ? members_.survey.control_planes().size() : names.size();
    for (const auto& each : seen.contents.members)
      names.insert(each.name.empty() ? member_id_text(each.id) : each.name);
    auto recovery = plan_recovery(members_.survey, names, previous);
    const auto now = members_.here.clock.now();
    recovery.asked = asked_backup(options_);
    recovery.backup = name_;
    recovery.spec = {time_stamp(now), seen.sha256, recovery.spec.members, fresh_cluster_token(),
                     bump_of(options_.restore.choices.bump, seen, now)};
    recovery.rehearsal = options_.restore.choices.rehearsal;
    recovery.suspends_webhooks =
        recovery.onto_new_machine || !recovery.left_out.empty() || options_.apply.choices.prune ||
        !std::ranges::all_of(members_.survey.machines, &SeenMachine::is_member);
    if (recovery.onto_new_machine)
      fit_recovery_to(archived_control_plane(*backup_), members_, recovery);
    return recovery;
  }

  std::vector<Finding> survivor_faults(const ClusterRecovery& recovery) const {
    std::vector<Finding> faults;
    for (const auto& each : known_.responding)
      if (std::ranges::count(recovery.left_out, each) > 0)
        faults.push_back(fault(each, "its etcd still runs, and would go on as a second cluster",
                               "add it to the file, or shut it down"));
    for (const auto& each : known_.late)
      if (std::ranges::count(recovery.left_out, each) > 0)
        members_.fleet.warn(survivors_.front(),
                            "the etcd of " + each +
                                " did not respond in time, so it may be off or only busy; shut "
                                "that machine down, or it goes on as a second cluster");
    for (const auto& name : survivors_)
      if (members_.facts(name).etcd_member.empty())
        faults.push_back(
            fault(name, "it has no manifest for etcd", "there: kcluster init phase etcd local"));
    if (faults.empty() && !options_.restore.choices.another_cluster && is_of_another_cluster())
      faults.push_back(
          fault("backup", "these machines run another cluster, with another CA",
                "if that one is not needed, delete it with `" + file_.command("reset") +
                    "` and restore again, which brings back the backup's CA too; --another-cluster "
                    "replaces only its data"));
    return faults;
  }

  /// None if it is a plain snapshot.
  std::vector<std::string> backups_cas() const {
    const auto pins = attempt([&] {
      return archived_ ? pins_of(archived_client_ca(*archived_), name_)
                       : std::vector<std::string>{};
    });
    return pins.value.value_or(std::vector<std::string>{});
  }

  bool shares_ca(const std::vector<std::string>& pins) const {
    const auto cas = backups_cas();
    return cas.empty() || share_a_pin(cas, pins);
  }

  /// As each node will judge it: by its present or an earlier CA, else by the cluster's UID.
  bool is_of_another_cluster() const {
    if (shares_ca(members_.facts(survivors_.front()).cas)) return false;
    auto& remote = members_.fleet.at(survivors_.front());
    const auto previous = attempt([&] { return pins_of(remote.read(paths::previous_ca), name_); });
    const auto uid = attempt([&] {
      return string_in(Client(remote.api()).get("/api/v1/namespaces/kube-system").value_or(Json()),
                       "/metadata/uid");
    });
    return !(previous && shares_ca(*previous)) &&
           !(uid && !uid->empty() && *uid == stored_.cluster);
  }

  std::vector<Finding> isolation_faults(const Config& archived,
                                        const std::vector<std::string>& originals) const {
    auto faults = rehearsal_faults(originals, stored_, members_);
    for (const auto& why : {replacements_.foreign_etcd, foreign_etcd_fault(file_.config.cluster)})
      if (faults.empty() && !why.empty())
        faults.push_back(
            fault("backup", "the copy would write to the original's etcd: " + why, kDrillInstead));
    if (const auto why = hold_fault(archived.cluster, options_.restore.choices.rehearsal);
        !why.empty())
      faults.push_back(fault("backup", why, kDrillInstead));
    return faults;
  }

  std::vector<Finding> new_machine_faults(const SnapshotReport& seen) const {
    const auto& archived = archived_control_plane(*backup_);
    auto config = archived.configuration();
    if (auto& endpoint = config.cluster.control_plane_endpoint; endpoint.empty())
      endpoint = archived.stored_configuration().value_or(config.cluster).control_plane_endpoint;
    const auto originals = original_urls(config, seen.contents);
    auto faults = rehearses() ? isolation_faults(config, originals) : std::vector<Finding>{};
    if (!faults.empty()) return faults;
    if (const auto version = config.cluster.kubernetes_version.text(); version != file_.version())
      faults.push_back(fault("kubernetesVersion", "the backup is of " + version,
                             "set that version; you can raise it after the restore"));
    const auto ca = Path(config.cluster.certificates_dir) / "ca.crt";
    const auto pem = archived_->read(ca).value_or("");
    const auto cas = pins_of(pem, ca);
    for (const auto& machine : members_.survey.machines) {
      const auto& name = machine.spec.name;
      if (machine.spec.control_plane && machine.facts->unfinished != Unfinished::none &&
          machine.facts->unfinished != Unfinished::upgrade_etcd)
        faults.push_back(
            fault(name, "it has begun another cluster or restore", "run `kcluster reset` there"));
      if (!machine.is_member()) continue;
      if (!share_a_pin(machine.facts->cas, cas))
        faults.push_back(
            fault(name,
                  "it does not trust the backup's CA: the backup is of another cluster, or from "
                  "before a CA rotation",
                  "use another backup, or run `kcluster reset` there so that it joins again"));
      else if (attempt([&] {
                 return members_.fleet.at(name).api(Seconds(2))->get("/readyz").ok();
               }).value.value_or(false))
        faults.push_back(fault(name, "its cluster is still running, at " + machine.facts->server,
                               "add its control planes to the file, or shut them down"));
    }
    if (!faults.empty() || rehearses()) return faults;
    if (const auto urls = responding_originals(originals, pem, members_); !urls.empty())
      faults.push_back(fault("backup", "its cluster is still running, at " + join(urls, " and "),
                             "add its control planes to the file, or shut them down; to try a "
                             "recovery beside the running cluster, add --rehearsal"));
    return faults;
  }

  /// A member that was down for a while knows nothing of that. "": there is none.
  std::string newer_backup(std::int64_t revision) const {
    if (!file_.backup || file_.backup->destination.empty()) return {};
    const auto& place = file_.backup->destination;
    auto all =
        attempt([&] { return BackupStore(place, options_.restore.backup.store, runner_).list(); });
    if (!all) {
      members_.fleet.warn(survivors_.front(),
                          "a backup may have newer data than this member: " + all.why);
      return {};
    }
    const auto cluster = short_cluster_id(stored_.cluster);
    std::erase_if(*all.value, [&](const StoredBackup& each) {
      return each.position.revision <= revision ||
             (!cluster.empty() && each.position.cluster != cluster);
    });
    if (all->empty()) return {};
    return fmt::format(
        "the backup of {} has revision {}; to restore a backup instead, leave out --from-member",
        rfc3339(all->back().taken), all->back().position.revision);
  }

  /// With a quorum, the user goes back on purpose, and is shown the writes that are lost.
  std::string newer_member(std::int64_t revision) const {
    if (known_.has_quorum) return {};
    for (const auto& name : survivors_)
      if (const auto own =
              attempt([&] { return members_.fleet.at(name).call(agent::etcd_revision); });
          own && *own > revision)
        return fmt::format("{} has revision {}; to restore that instead: {} --from-member", name,
                           *own, file_.command("etcd restore"));
    return {};
  }

  void report_loss(const ClusterRecovery& recovery, const SnapshotReport& seen) {
    const auto taken =
        parse_time(backup_->archive() ? string_in(backup_->archive()->manifest, "/created") : "");
    Result result{"recovery",
                  {{"backup", name_},
                   {"revision", seen.contents.revision},
                   {"leftOut", recovery.left_out},
                   {"undoable", recovery.undoable}},
                  fmt::format("restoring {}: {} keys, revision {}\n", name_, seen.contents.keys,
                              seen.contents.revision)};
    if (!options_.from_member) result.value["encrypted"] = backup_->is_encrypted();
    if (!options_.from_member &&
        (options_.unattended || runner_.dry_run()))  // else the question has it
      result.words += backup_->protection() + "\n";
    if (taken) {
      result.value["taken"] = rfc3339(*taken);
      result.words +=
          fmt::format("everything written since {} {}; that was {} ago\n", rfc3339(*taken),
                      rehearses() ? "would be lost in a real recovery" : "is lost",
                      short_span(std::chrono::floor<Seconds>(members_.here.clock.now() - *taken)));
    }
    if (const auto& later = backup_->later_changes(); !later.empty()) result.words += later + "\n";
    if (options_.from_member) result.words += member_data_text(member_) + "\n";
    const auto revision = std::max(seen.contents.revision, seen.contents.compacted);
    if (const auto newer = options_.from_member ? newer_backup(revision) : newer_member(revision);
        !newer.empty()) {
      result.value["newerData"] = newer;
      result.words += "THERE IS NEWER DATA: " + newer + "\n";
    }
    members_.here.report.results.push_back(result);
    if (!known_.has_quorum) return;
    const auto data = attempt([&] {
                        return members_.fleet.at(survivors_.front()).call(agent::etcd_data);
                      }).value.value_or(std::nullopt);
    if (!data) return;
    auto lost =
        lost_result(lost_writes(backup_->snapshot(), seen, {data->revision, data->objects}));
    members_.here.report.results.push_back(lost);
  }

  void report_differences(const ClusterRecovery& recovery, const RestoreForecast& forecast) {
    auto lines = replacements_.differences;
    std::ranges::copy(forecast.differences, std::back_inserter(lines));
    if (const auto* archived = backup_->node())
      if (const auto line = difference_of_joining(*archived, recovery, members_); !line.empty())
        lines.push_back(line);
    if (!recovery.onto_new_machine && !shares_ca(members_.facts(survivors_.front()).cas))
      lines.emplace_back("the backup has another CA than the machines, which keep theirs");
    if (rehearses())
      lines.push_back("the copy gets the endpoint " + file_.endpoint() +
                      ", no virtual IP, no backup timer and none of the original's nodes");
    if (rehearses())
      lines.emplace_back(file_.holds_workloads
                             ? "no workload starts in the copy"
                             : "THE WORKLOADS START, with the original's credentials and jobs");
    if (std::ranges::any_of(members_.survey.machines, &SeenMachine::is_member))
      lines.emplace_back(kStaleAddressesNotice);
    if (const auto& names = forecast.survey.suspended_webhooks; !names.empty())
      lines.push_back(
          "until the nodes are back, the cluster's own requests skip the webhooks "
          "that fail closed in " +
          few_names(names));
    Result result{"differences", Json::array(), ""};
    for (const auto& line : lines) {
      result.value.push_back(line);
      result.words += line + "\n";
    }
    members_.here.report.results.push_back(result);
    members_.here.report.results.push_back(planned_settings(forecast.survey));
  }

  std::string question(const ClusterRecovery& recovery) const {
    if (rehearses()) return backup_->protection() + "\nRehearse the recovery on these machines?";
    const auto open = last_recovery(members_.survey);
    return (open && open->stage != ClusterRecovery::Stage::done
                ? "The unfinished restore of " + open->backup + " is given up.\n"
                : "") +
           (options_.apply.choices.prune ? "Nodes that are not in the file are removed.\n" : "") +
           (options_.from_member ? "" : backup_->protection() + "\n") +
           (recovery.undoable ? "The current data is kept, so --undo can bring it back.\n" : "") +
           "Restore the cluster?";
  }

  std::optional<ApprovedRecovery> show_and_restore(const ClusterRecovery& recovery,
                                                   const SnapshotReport& seen, Time start) {
    if (replacements_.needs_trial) try_on_new_machines(recovery);
    if (recovery.onto_new_machine) use_backups_runtime();
    const auto completed = with_backups_balancer();
    Members unprepared(completed, members_.fleet, runner_, members_.survey);
    auto forecast =
        forecast_restore(recovery, stored_, options_.apply, unprepared, runner_, backup_->node());
    if (file_.is_offline())
      note_images_of_backup(backup_->snapshot(), seen, archived_.get(), unprepared.survey);
    const auto preparation = recovery.onto_new_machine ? prepare(unprepared) : FleetPlan();
    check_bundle(preparation, forecast, unprepared);
    report_loss(recovery, seen);
    report_differences(recovery, forecast);
    const auto& choices = options_.restore.choices;
    const LockedBytes backup(backup_->bytes(), reading_);
    auto plan = plan_new_recovery(
        file_, members_.survey, {recovery, &backup, choices.another_cluster},
        {choices.keep_tokens, options_.apply.choices.prune}, preparation, forecast.plan);
    plan.question = question(recovery);
    if (runner_.dry_run() || !options_.unattended) try_on_survivors(recovery);
    const auto restored = run_recovery(plan, recovery, executor_, members_, start);
    if (!restored) return std::nullopt;
    return ApprovedRecovery{*restored, std::move(forecast)};
  }

  /// For blank machines, if no member is left to show which one the cluster has.
  void use_backups_runtime() {
    auto& machines = members_.survey.machines;
    const auto runtime = runtime_of_socket(archived_socket(*backup_->node()));
    if (runtime.empty() || std::ranges::any_of(machines, &SeenMachine::is_member)) return;
    for (auto& machine : machines) machine.default_runtime = runtime;
  }

  /// A file with one control plane need not name the API balancer that its cluster has.
  MachinesFile with_backups_balancer() const {
    auto file = file_;
    const auto server = attempt(
        [&] { return archived_ ? read_kubeconfig(paths::admin_conf, *archived_).server : ""; });
    if (file.endpoint().empty() && server.value == api_balancer::url) file.use_api_balancer();
    return file;
  }

  /// Once the cluster runs again, `apply` checks the rest.
  void check_bundle(const FleetPlan& preparation, const RestoreForecast& forecast,
                    const Members& unprepared) const {
    auto survey = unprepared.survey;
    survey.leader = forecast.survey.leader;
    survey.exists = false;  // nothing can be asked of its API
    if (!preparation.stages.empty())
      check_bundle_covers(preparation, unprepared.file, survey, members_.fleet);
  }

  FleetPlan prepare(Members& unprepared) const {
    unprepared.survey.initial_control_planes.clear();
    survey_file_sets(file_, members_.fleet, unprepared.survey);
    return plan_preparation(unprepared.file, unprepared.survey);
  }

  /// The run's first step does the same, so an unattended run spares itself the second upload. A
  /// machine with an unfinished restore would refuse until that step has given it up.
  void try_on_survivors(const ClusterRecovery& recovery) {
    if (recovery.onto_new_machine) return;
    members_.fleet.each([&](const MachineSpec& spec, Remote& remote) {
      const auto& facts = members_.facts(spec.name);
      if (std::ranges::count(recovery.machines, spec.name) == 0 ||
          (!facts.restore.empty() && !facts.restore_finished))
        return;
      const auto path = remote.spool() / "backup";
      remote.upload(LockedBytes(backup_->bytes(), reading_), path);
      const auto trial =
          node_command::try_restore(recovery, path, options_.restore.choices.another_cluster);
      remote.run(trial);
      remote.remove({path});
    });
    members_.fleet.refuse_if_unfit();
  }

  void try_on_new_machines(const ClusterRecovery& recovery) {
    members_.fleet.each([&](const MachineSpec& spec, Remote& remote) {
      if (!recovery.restores(spec.name)) return;
      const auto path = remote.spool() / "backup";
      remote.upload(LockedBytes(backup_->bytes(), reading_), path);
      remote.run(node_command::try_restore_onto_new_machine(file_, spec, path));
      remote.remove({path});
    });
    members_.fleet.refuse_if_unfit();
  }

  const ClusterRestoreOptions& options_;
  Executor& executor_;
  Members& members_;
  Runner& runner_;
  const MachinesFile& file_;
  Members::Names survivors_;
  StagedFiles staged_;
  Advance pace_;
  KnownMembers known_;  ///< as a survivor knows them; empty if none does
  std::optional<BackupFile> backup_;
  std::shared_ptr<const Files> archived_;
  std::string name_;
  MemberData member_;  ///< with --from-member
  StoredData stored_;
  Replacements replacements_;
  std::mutex reading_;
};

}  // namespace

std::string asked_backup(const ClusterRestoreOptions& options) {
  const auto& name = options.restore.backup.file;
  if (options.from_member) return kFromMember;
  const auto& at = options.restore.backup.at;
  const auto place = is_s3_url(name) ? S3Location::parse(name).url()
                     : name == "-"   ? name
                                     : absolute(name);
  return at.empty() ? place : place + " --at " + at;
}

std::optional<ApprovedRecovery> begin_cluster_recovery(const ClusterRestoreOptions& options,
                                                       Executor& executor, Members& members) {
  survey_systems(members.fleet, members.survey);
  return RecoveryStart(options, executor, members).run();
}

}  // namespace kcluster
