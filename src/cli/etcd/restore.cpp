#include "cli/etcd/restore.h"

#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "cli/advance.h"
#include "cli/confirm.h"
#include "cli/etcd/snapshot.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "host/random.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"
#include "observe/etcd_restore.h"
#include "phases/etcd/archive.h"
#include "phases/etcd/stored_data.h"
#include "phases/rest.h"
#include "phases/restore/keys.h"
#include "phases/restore/notes.h"
#include "pki/certificate.h"
#include "status/health_probes.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

using Rows = std::span<const Phase<EtcdRestorePlan>>;

// a living cluster's other members would go on without this one
void refuse_others(const SeenRestore& seen, const EtcdRestorePlan& plan) {
  const auto left = unaccounted(plan, seen.others.value_or(std::vector<std::string>{}));
  if (left.empty()) return;
  throw Error(fmt::format("etcd has other members: {}", join(left, ", ")),
              "restore them together: kcluster etcd restore plan " + plan.file, Exit::usage);
}

/// The restore that was cut off, or a new one.
BegunRestore chosen(const RestoreOptions& options, const BackupFile& backup,
                    const SeenRestore& seen, const Ports& ports) {
  const auto begun = read_begun_restore(ports.files);
  if (!begun || begun->state == BegunRestore::State::finished)
    return {begin_restore(options, backup, seen, ports.clock), backup.name()};
  require_no_undo(*begun);
  if (begun->spec.snapshot == snapshot_identity(backup.snapshot())) return *begun;
  throw Error("a restore of " + begun->file + " was started and is not complete",
              "to complete it: kcluster etcd restore " + begun->file +
                  "; to undo it: kcluster etcd restore --undo",
              Exit::usage);
}

void ask(const RestoreOptions& options, const EtcdRestorePlan& plan, const std::stop_token& stop) {
  if (options.force) return;
  fmt::print(
      "This stops the control plane and restores etcd from {}.\nEverything written since that "
      "backup is lost; the current data is kept in {}.\n",
      plan.file, plan.old);
  confirm("Are you sure you want to proceed?", "--force", stop);
}

/// Whether the archive's CA is this node's, or was before a rotation.
bool has_known_ca(const Files& archived, const Files& files) {
  const auto named = attempt(
      [&] { return flag_value(component_command("kube-apiserver", archived), "client-ca-file"); });
  const auto path = named && *named ? **named : std::string(paths::pki) + "/ca.crt";
  const auto theirs = archived.read(path), ours = files.read(path);
  if (!theirs || !ours || trim(*theirs) == trim(*ours)) return true;
  const auto known = *ours + files.read(paths::previous_ca).value_or("");
  const auto shared = attempt([&] {
    return std::ranges::any_of(Certificate::parse(*theirs, path), [&](const Certificate& each) {
      return known.find(each.pem()) != known.npos;
    });
  });
  return shared && *shared;
}

/// For a CA that was replaced by hand, or before kcluster recorded the previous one.
bool is_of_running_cluster(const EtcdRestorePlan& plan, const Ports& ports) {
  const auto same = attempt([&] {
    const Client api(ports.http(local_endpoint(plan.api, paths::admin_conf, ports.files)));
    const auto live = api.get("/api/v1/namespaces/kube-system").value_or(Json());
    require_sound(examine_snapshot(plan.source->snapshot, plan.source->digest), plan.file);
    const auto cluster = read_stored_data(plan.source->snapshot).cluster;
    return !cluster.empty() && cluster == string_in(live, "/metadata/uid");
  });
  return same && *same;
}

void refuse_another_cluster(const EtcdRestorePlan& plan, const Ports& ports) {
  const auto& archived = plan.source->archived;
  if (!archived || plan.another_cluster || has_known_ca(*archived, ports.files) ||
      is_of_running_cluster(plan, ports))
    return;
  throw Error(plan.file + " is from another cluster: its CA is not this node's, and never was",
              "restore it on a new machine with --pki, or replace this cluster's data with "
              "--another-cluster");
}

void run_rows(Rows rows, const EtcdRestorePlan& plan, Ports& ports, std::stop_token stop) {
  run_steps(due_steps<EtcdRestorePlan>(rows, plan, ports, {}), ports.tell, std::move(stop));
}

void tell_half_way(const Tell& sink) {
  tell(sink, {Event::Kind::warning, "etcd",
              "the restored data is in place: run the same command again to continue, or undo it "
              "with kcluster etcd restore --undo"});
}

void restore_here(const Globals& globals, const RestoreOptions& options) {
  Node node(globals, Node::Effects::real);
  auto& ports = node.ports();
  const auto pace = told_advance("restore", ports.tell, node.stop());
  const BackupFile backup(options.backup, node, pace);
  const auto source = backup.source(pace);
  if (!options.dry_run) node.hold();
  const auto settled = settle_restore(options, backup, source, ports);
  if (options.dry_run) {
    const auto seen = examine_for_restore(source, backup.name(), ports.files);
    auto result = would_restore(settled.plan, seen);
    result.words += "and keep the current data in " + settled.plan.old + "\n";
    for (const auto& row : restore_table())
      result.words += fmt::format("  {:<16}{}\n", row.name, row.summary);
    ports.report.results.push_back(std::move(result));
  } else {
    ask(options, settled.plan, node.stop());
    restore_settled(settled, node);
  }
  print_results(ports.report, globals.output);
}

void run_undo(const Globals& globals, const RestoreOptions& options) {
  Node node(globals, options.dry_run ? Node::Effects::dry : Node::Effects::real);
  auto& ports = node.ports();
  if (read_begun_restore(ports.files)) node.hold();
  auto begun = read_begun_restore(ports.files);  // what another command has left
  if (!begun)
    throw Error("no restore was started on this node",
                "run it on the node where `kcluster etcd restore FILE` was run", Exit::usage);
  const auto seen = observe_restore(node.observed().files, ports.system, node.observed().etcd);
  auto plan = plan_restore(begun->spec, seen, options.choices);
  plan.file = begun->file;
  require_discard(plan, ports.files, ports.etcd);
  begun->state = BegunRestore::State::undoing;
  write_begun_restore(*begun, ports.files);
  transact([&] { run_rows(undo_restore_table(), plan, ports, node.stop()); }, [&] { node.rearm(); },
           [&] { recover(ports.files, ports.system); });
  forget_restore(ports.files);
  ports.report.results.push_back(
      {"undone",
       {{"discarded", plan.discarded}},
       fmt::format(
           "etcd has its previous data again. The restored data is kept in {0}; to delete it: rm "
           "-r {0}\nClients have seen newer revisions: restart the kubelet on every other node\n",
           plan.discarded)});
  print_outcome(ports.report, node.would_change(), globals.output);
}

void run_restore(const Globals& globals, const RestoreOptions& options) {
  if (options.undo && !options.backup.file.empty())
    throw Error("--undo takes no file", "remove one of them", Exit::usage);
  if (options.undo) return run_undo(globals, options);
  if (options.backup.file.empty())
    throw Error("no backup specified", "kcluster etcd restore FILE", Exit::usage);
  options.pki ? restore_with_pki(globals, options) : restore_here(globals, options);
}

}  // namespace

SnapshotReport examine_for_restore(const RestoreSource& source, const std::string& name,
                                   const Files& files) {
  auto seen = examine_snapshot(source.snapshot, source.digest, source.pace);
  require_sound(seen, name);
  require_keys(read_stored_data(source.snapshot).forms, source.archived.get(), files);
  return seen;
}

Result would_restore(const EtcdRestorePlan& plan, const SnapshotReport& snapshot) {
  const auto& contents = snapshot.contents;
  return {"wouldRestore",
          {{"file", plan.file},
           {"revision", contents.revision},
           {"member", plan.name},
           {"setAside", plan.old}},
          fmt::format("would restore {} ({} keys, revision {}) as the member {}\n", plan.file,
                      contents.keys, contents.revision, plan.name)};
}

SettledRestore settle_restore(const RestoreOptions& options, const BackupFile& backup,
                              const RestoreSource& source, const Ports& ports) {
  const auto seen = observe_restore(ports.files, ports.system, ports.etcd);
  SettledRestore settled{chosen(options, backup, seen, ports), {}};
  settled.plan = plan_restore(settled.begun.spec, seen, options.choices);
  settled.plan.file = backup.name();
  settled.plan.source = &source;
  refuse_others(seen, settled.plan);
  refuse_another_cluster(settled.plan, ports);
  return settled;
}

void restore_settled(SettledRestore settled, Node& node) {
  auto& ports = node.ports();
  write_begun_restore(settled.begun, ports.files);
  transact([&] { run_rows(restore_table(), settled.plan, ports, node.stop()); },
           [&] { node.rearm(); },
           [&] {
             if (!abandon_restore(settled.plan, ports.files, ports.system))
               tell_half_way(ports.tell);
           });
  settled.begun.state = BegunRestore::State::finished;
  write_begun_restore(settled.begun, ports.files);
}

void require_no_undo(const BegunRestore& begun) {
  if (begun.state != BegunRestore::State::undoing) return;
  throw Error("the restore of " + begun.file + " is being undone",
              "to complete that: kcluster etcd restore --undo --discard-writes", Exit::usage);
}

RestoreSpec begin_restore(const RestoreOptions& options, const BackupFile& backup,
                          const SeenRestore& seen, const Clock& clock) {
  const auto now = clock.now();
  return new_restore(seen, snapshot_identity(backup.snapshot()), time_stamp(now),
                     fresh_cluster_token(), bump_of(options.choices.bump, now));
}

std::int64_t bump_of(std::optional<std::int64_t> wanted, Time now) {
  const auto since = std::chrono::duration_cast<Seconds>(now.time_since_epoch());
  return wanted.value_or(default_bump(since.count()));
}

std::string fresh_cluster_token() { return "kcluster-" + hex(random_bytes(16)); }

namespace {

void add_pki(CLI::App& command, RestoreOptions& options) {
  auto* pki =
      command.add_flag("--pki", options.pki,
                       "restore keys and configuration as well, to a machine without a cluster");
  command
      .add_option("--config", options.node_config,
                  "with --pki: file with this node's InitConfiguration")
      ->needs(pki);
  command.add_option("--node-name", options.node_name, "with --pki: name of this node")->needs(pki);
  command
      .add_option("--ignore-preflight-errors", options.ignore_preflight_errors,
                  "with --pki: checks whose errors become warnings, comma-separated")
      ->delimiter(',')
      ->needs(pki);
}

}  // namespace

void add_etcd_restore(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<RestoreOptions>();
  auto* command = etcd.add_subcommand("restore", "restore the cluster from a backup");
  command->fallthrough();
  command->add_option("file", options->backup.file, "backup archive or snapshot");
  add_backup_choice(*command, options->backup);
  auto& choices = options->choices;
  command->add_flag("--undo", options->undo, "revert to the data from before the restore");
  command->add_flag("--discard-writes", choices.discard_writes,
                    "with --undo: discard everything written since the restore");
  command
      ->add_option("--destroyed", choices.without,
                   "other members that are lost for good, comma-separated")
      ->delimiter(',');
  command
      ->add_option("--bump-revision", choices.bump,
                   "added to etcd's revision so that watch caches notice the restore; 0: nothing; "
                   "default: some billions")
      ->check(CLI::NonNegativeNumber);
  command->add_flag("--another-cluster", choices.another_cluster,
                    "accept a backup from another cluster");
  command->add_flag("--keep-tokens", choices.keep_tokens,
                    "keep bootstrap tokens restored from the backup");
  add_pki(*command, *options);
  command->add_flag("-f,--force", options->force, "do not prompt");
  auto* dry_run =
      command->add_flag("--dry-run", options->dry_run, "show what would be done; change nothing");
  command->footer(phase_list<EtcdRestorePlan>(restore_table()));
  add_output(*command, session.globals);
  add_restore_plan(*command, session);
  add_restore_barriers(*command, session);
  for (auto* step : command->get_subcommands({})) step->excludes(dry_run);  // they have no dry run
  runs(*command, session, [&session, options] { run_restore(session.globals, *options); });
}

}  // namespace kcluster
