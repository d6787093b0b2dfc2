#include "machines/restore.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/error.h"
#include "host/memory_stream.h"
#include "machines/loss.h"
#include "machines/remote.h"
#include "machines/restore_nodes.h"
#include "machines/restore_start.h"
#include "plan/machines/documents.h"
#include "plan/machines/recovery.h"
#include "plan/restore/plan.h"
#include "plan/restore/receipt.h"
#include "report/columns.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

using Stage = ClusterRecovery::Stage;

constexpr const char* kRestoreFile = "/var/lib/kcluster/etcd-restore/plan.json";

/// Takes the machines through the stages of a ClusterRecovery, from the one that it has reached.
class RecoveryRun {
 public:
  RecoveryRun(ClusterRecovery recovery, const ClusterRestoreOptions& options, Members& members)
      : recovery_(std::move(recovery)), options_(options), members_(members) {
    members.survey.leader = recovery_.machines.front();
  }

  void restore() {
    if (recovery_.onto_new_machine) {
      stage(Stage::start, [this] { start_new_machines(); });
    } else {
      stage(Stage::stop, [this] { stop(); });
      stage(Stage::build, [this] { build("build etcd's data", restore_arguments(recovery_)); });
      stage(Stage::start, [this] { start(); });
    }
    stage(Stage::nodes, [this] {
      for (const auto& name : recovery_.machines)
        members_.fleet.at(name).run({"rm", "-f", kSentBackup});
      remove_lost_nodes(recovery_, options_.apply.choices.prune, members_);
      if (recovery_.rehearsal == Rehearsal::none) {  // a copy has no surviving nodes
        reconnect_nodes(recovery_, members_);
        check_pod_addresses(recovery_, members_);
      }
      copy_cluster_files(recovery_, members_);
    });
    stage(Stage::join, [] {});
  }

  /// A control plane that joined the restored cluster has no place in the old one.
  void undo() {
    if (!recovery_.is_undoing())
      for (const auto& name : joined_since())
        members_.run(name, "reset", {"reset", "--force", "--allow-quorum-loss"});
    stage(Stage::undo_stop, [this] { stop(); });
    stage(Stage::undo_build, [this] {
      build("bring back etcd's previous data", {"--undo", "--discard-writes"});
    });
    stage(Stage::undo_start, [this] { start(); });
    stage(Stage::undo_nodes, [this] { reconnect_nodes(recovery_, members_); });
    for (const auto& name : recovery_.machines)
      require_success(
          members_.fleet.at(name).run({"rm", "-f", kSentBackup, kRestoreFile, kRecoveryJournal}));
  }

  Members::Names joined_since() const {
    auto names = surviving_control_planes(members_.survey);
    std::erase_if(names, [this](const std::string& name) { return recovery_.restores(name); });
    return names;
  }

 private:
  void stage(Stage next, const std::function<void()>& work) {
    if (recovery_.stage > next) return;
    recovery_.stage = next;
    save_recovery(recovery_, members_.fleet);
    try {
      work();
    } catch (Error& error) {
      if (error.remedy.empty())
        error.remedy = std::string("run the same command again to continue") +
                       (recovery_.undoable && !recovery_.is_undoing()
                            ? "; to go back: " + members_.file.command("etcd restore") + " --undo"
                            : "");
      throw;
    }
  }

  /// The installed program: units and timers that the step writes name it.
  void command(const std::string& name, Members::Names words, std::string_view input = {}) {
    words.insert(words.begin(),
                 {members_.facts(name).program, "--progress=json", "etcd", "restore"});
    members_.fleet.at(name).step("restore etcd", words, input);
  }

  void send_restore_file(const std::string& name) {
    members_.fleet.at(name).upload(MemoryBytes(to_json(recovery_.spec).dump()), kRestoreFile);
  }

  void stop() {
    members_.perform_each(recovery_.machines, "stop the control plane",
                          [this](const std::string& name) {
                            send_restore_file(name);
                            command(name, {"stop", "--plan", kRestoreFile});
                          });
  }

  /// The stage before has ended on every machine, which is what the receipts say.
  void build(const std::string& summary, Members::Names words) {
    words.insert(words.begin(), {"build", "--plan", kRestoreFile});
    for (const auto& member : member_names(recovery_.spec.members))
      words.push_back("--receipt=" + restore_receipt(recovery_.spec, member, RestoreStep::stopped));
    members_.perform_each(recovery_.machines, summary,
                          [&](const std::string& name) { command(name, words); });
  }

  void start() {
    Members::Names words{"start", "--plan", kRestoreFile};
    if (options_.restore.choices.keep_tokens) words.emplace_back("--keep-tokens");
    if (recovery_.suspends_webhooks) words.emplace_back("--suspend-webhooks");
    const auto start_one = [&](const std::string& name) {
      const auto facts = members_.fleet.at(name).facts();
      const bool has_it = facts.restore == recovery_.spec.id;  // an undo forgets it at its end
      if (recovery_.is_undoing() ? has_it : !has_it || !facts.restore_finished)
        command(name, words);
    };
    members_.perform_each(recovery_.machines, "start the control plane", start_one);
  }

  /// Only the first holds the virtual IP, until all of them run.
  void start_new_machine(const std::string& name) {
    const auto& file = members_.file;
    auto& remote = members_.fleet.at(name);
    Members::Names words{kSentBackup, "--pki", "--config=-"};
    if (recovery_.suspends_webhooks) words.emplace_back("--suspend-webhooks");
    std::ranges::move(rehearsal_flags(recovery_.rehearsal), std::back_inserter(words));
    if (recovery_.machines.size() > 1) {
      if (const auto facts = remote.facts();
          facts.restore == recovery_.spec.id && facts.restore_finished)
        return;
      send_restore_file(name);
      words.push_back(fmt::format("--plan={}", kRestoreFile));
    } else {
      words.push_back(fmt::format("--bump-revision={}", recovery_.spec.bump));
    }
    if (!file.virtual_ip.empty())
      words.push_back(
          (name == recovery_.machines.front() ? "--virtual-ip=" : "--control-plane-endpoint=") +
          file.virtual_ip);
    else if (!file.endpoint().empty())
      words.push_back("--control-plane-endpoint=" + file.config.cluster.control_plane_endpoint);
    command(name, words, node_document(file, members_.survey.machine(name).spec));
  }

  void start_new_machines() {
    members_.perform_each(recovery_.machines, "restore the control plane",
                          [this](const std::string& name) { start_new_machine(name); });
    const auto& address = members_.file.virtual_ip;
    if (address.empty()) return;
    for (const auto& name : std::span(recovery_.machines).subspan(1))
      members_.perform(name, "share the virtual IP", [&] {
        members_.fleet.at(name).step(
            "share the virtual IP", {members_.facts(name).program, "--progress=json", "reconfigure",
                                     "endpoint", "--virtual-ip=" + address});
      });
  }

  ClusterRecovery recovery_;
  const ClusterRestoreOptions& options_;
  Members& members_;
};

ClusterRecovery undoable_recovery(const ClusterRestoreOptions& options, Members& members) {
  const auto recovery = last_recovery(members.survey);
  const auto is_last_there = [&](const std::string& name) {
    return members.facts(name).restore == recovery->spec.id;
  };
  if (!recovery || !can_continue(*recovery, members.survey) ||
      (recovery->undoable && !recovery->is_restoring() &&
       !std::ranges::all_of(recovery->machines, is_last_there)))
    throw Error("these machines have no restore from a file that could be undone",
                "one that was run on a node is undone there: kcluster etcd restore --undo",
                Exit::usage);
  if (!recovery->undoable)
    throw Error(
        recovery->onto_new_machine
            ? "the cluster was restored onto new machines, which had no data before"
            : "the restore cannot be undone: with their previous data, these control planes have "
              "no quorum",
        "restore another backup instead: " + members.file.command("etcd restore") + " BACKUP",
        Exit::usage);
  if (recovery->stage >= Stage::start && !recovery->is_undoing() &&
      !options.restore.choices.discard_writes)
    throw Error(
        "everything written since the restore would be lost",
        "to accept that: " + members.file.command("etcd restore") + " --undo --discard-writes",
        Exit::usage);
  return *recovery;
}

void undo_recovery(const ClusterRestoreOptions& options, Members& members) {
  const auto recovery = undoable_recovery(options, members);
  RecoveryRun run(recovery, options, members);
  Rows actions;
  for (const auto& name : run.joined_since())
    actions.push_back({name, "reset: it joined the restored cluster"});
  for (const auto& name : recovery.machines)
    actions.push_back({name, "bring back etcd's previous data"});
  for (const auto& name : members.workers()) actions.push_back({name, "restart the kubelet"});
  if (!members.approve(actions, "Undo the restore of " + recovery.backup + "?")) return;
  run.undo();
  members.refresh_kubeconfig();
  members.finish("etcd has its previous data again; next: " + members.file.command("apply"));
}

/// Another backup, or the loss of a machine meanwhile, begins a new restore.
std::optional<ClusterRecovery> recovery_to_continue(const ClusterRestoreOptions& options,
                                                    const Members& members) {
  auto recovery = last_recovery(members.survey);
  if (!recovery || recovery->stage >= Stage::done || recovery->asked != asked_backup(options) ||
      recovery->rehearsal != options.restore.choices.rehearsal ||
      !can_continue(*recovery, members.survey))
    return std::nullopt;
  return recovery;
}

/// The restored data would bring back the original's endpoint and nodes, and start its workloads.
void refuse_over_rehearsal(const ClusterRestoreOptions& options, const Members& members) {
  const auto last = last_recovery(members.survey);
  if (last && last->rehearsal != Rehearsal::none &&
      options.restore.choices.rehearsal == Rehearsal::none)
    throw Error("these machines run a rehearsal",
                "first remove that copy: " + members.file.command("reset"), Exit::preflight);
}

}  // namespace

std::optional<ApprovedRecovery> restore_machines(const ClusterRestoreOptions& options,
                                                 Members& members) {
  refuse_over_rehearsal(options, members);
  if (options.restore.undo) {
    undo_recovery(options, members);
    return std::nullopt;
  }
  std::optional<ApprovedRecovery> approved;
  if (const auto recovery = recovery_to_continue(options, members)) {
    Rows actions;
    for (const auto& name : recovery->machines) actions.push_back({name, "continue the restore"});
    if (!members.approve(actions,
                         "The restore of " + recovery->backup + " was interrupted. Continue it?"))
      return std::nullopt;
    approved = ApprovedRecovery{*recovery};
  } else {
    approved = begin_cluster_recovery(options, members);
    if (!approved) return std::nullopt;
  }
  const auto& recovery = approved->recovery;
  RecoveryRun(recovery, options, members).restore();
  members.refresh_kubeconfig();  // now, in case the closing apply fails
  members.finish(fmt::format("the {} is restored from {}",
                             recovery.rehearsal == Rehearsal::none ? "cluster" : "copy",
                             recovery.backup));
  return approved;
}

}  // namespace kcluster
