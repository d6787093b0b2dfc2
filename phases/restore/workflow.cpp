#include "phases/restore/workflow.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/random.h"
#include "kube/manifest_folder.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "node/advance.h"
#include "node/reach.h"
#include "node/rest.h"
#include "observe/etcd_restore.h"
#include "phases/backup/archive.h"
#include "phases/backup/stored_data.h"
#include "phases/restore/keys.h"
#include "phases/restore/notes.h"
#include "phases/restore/pod_addresses.h"
#include "pki/certificate.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

// a living cluster's other members would go on without this one
void refuse_others(const SeenRestore& seen, const EtcdRestorePlan& plan) {
  const auto left = unaccounted(plan, seen.others.value_or(std::vector<std::string>{}));
  if (left.empty()) return;
  throw Error(fmt::format("etcd has other members: {}", join(left, ", ")),
              "restore them together: kcluster etcd restore plan " + plan.file, Exit::usage);
}

/// The restore that was cut off, or a new one.
BegunRestore chosen(const RestoreOptions& options, const BackupFile& backup, const Advance& pace,
                    const SeenRestore& seen, const Ports& ports) {
  const auto begun = read_begun_restore(ports.files);
  if (begun && begun->state == BegunRestore::State::open &&
      begun->spec.snapshot == snapshot_identity(backup.snapshot()))
    return *begun;
  refuse_open_restore(ports.files);
  return {begin_restore(options, backup, pace, seen, ports.clock), backup.name()};
}

std::string question(const EtcdRestorePlan& plan, const BackupFile& backup) {
  return fmt::format(
      "This stops the control plane and restores etcd from {}.\n{}\nEverything written since that "
      "backup is lost; the current data is kept in {}.\nAfterwards, {}.\nAre you sure you want to "
      "proceed?",
      plan.file, backup.protection(), plan.old, kStaleAddressesNotice);
}

std::string client_ca_path(const Files& archived) {
  const auto named = attempt([&] {
    return flag_value(component_command("kube-apiserver", archived), flag_names::client_ca_file);
  });
  return named && *named ? **named : std::string(paths::pki) + "/ca.crt";
}

/// Whether the archive's CA is this node's, or was before a rotation.
bool has_known_ca(const Files& archived, const Files& files) {
  const auto path = client_ca_path(archived);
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

void tell_half_way(const Tell& sink) {
  tell(sink, {Event::Kind::warning, "etcd",
              "the restored data is in place: run the same command again to continue, or undo it "
              "with kcluster etcd restore --undo"});
}

}  // namespace

std::string archived_client_ca(const Files& archived) {
  return archived.read(client_ca_path(archived)).value_or("");
}

void restore_here(const RestoreOptions& options, const Confirm& confirm, Runner& runner) {
  auto& ports = runner.observed();
  const auto pace = told_advance("restore", ports.tell, runner.stop());
  const BackupFile backup(options.backup, runner, pace);
  const auto source = backup.source(pace);
  if (const auto& later = backup.later_changes(); !later.empty())
    tell(ports.tell, {Event::Kind::notice, "backup", later});
  runner.lock_node();
  const auto settled = settle_restore(options, backup, source, ports);
  if (runner.dry_run()) {
    const auto seen = examine_for_restore(source, backup.name(), ports.files);
    auto result = would_restore(settled.plan, seen);
    result.words += "and keep the current data in " + settled.plan.old + "\n";
    for (const auto& row : restore_table())
      result.words += fmt::format("  {:<16}{}\n", row.name, row.summary);
    ports.report.results.push_back(std::move(result));
  } else {
    confirm(question(settled.plan, backup));
    restore_settled(settled, runner);
  }
}

void undo_restore(const RestoreOptions& options, Runner& runner) {
  auto& ports = runner.ports();
  if (read_begun_restore(ports.files)) runner.lock_node();
  auto begun = read_begun_restore(ports.files);  // what another command has left
  if (!begun)
    throw Error("no restore was started on this node",
                "run it on the node where `kcluster etcd restore FILE` was run", Exit::usage);
  const auto seen = observe_restore(runner.observed().files, ports.system, runner.observed().etcd);
  auto plan = plan_restore(begun->spec, seen, options.choices);
  plan.file = begun->file;
  require_readable_old_data(plan, ports.files);
  require_discard(plan, ports.files, ports.etcd);
  begun->state = BegunRestore::State::undoing;
  write_begun_restore(*begun, ports.files);
  runner.run_transaction(due_steps(undo_restore_table(), plan, ports, {}),
                         {.commit = [&] { forget_restore(ports.files); },
                          .roll_back = [&] { return recover(ports.files, ports.system), false; }});
  ports.report.results.push_back(
      {"undone",
       {{"discarded", plan.discarded}},
       fmt::format(
           "etcd has its previous data again. The restored data is kept in {}; to delete it: {}\n",
           plan.discarded, removal_command(plan.discarded, ports.system.mounts(), ports.files))});
}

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
           {"previousDataDir", plan.old}},
          fmt::format("would restore {} ({} keys, revision {}) as the member {}\n", plan.file,
                      contents.keys, contents.revision, plan.name)};
}

SettledRestore settle_restore(const RestoreOptions& options, const BackupFile& backup,
                              const RestoreSource& source, const Ports& ports) {
  const auto seen = observe_restore(ports.files, ports.system, ports.etcd);
  SettledRestore settled{chosen(options, backup, source.pace, seen, ports), {}};
  settled.plan = plan_restore(settled.begun.spec, seen, options.choices);
  settled.plan.file = backup.name();
  settled.plan.source = &source;
  refuse_copied_manifests(ports.files);
  refuse_others(seen, settled.plan);
  refuse_another_cluster(settled.plan, ports);
  return settled;
}

void restore_settled(SettledRestore settled, Runner& runner) {
  auto& ports = runner.ports();
  write_begun_restore(settled.begun, ports.files);
  const auto finish = [&] {
    settled.begun.state = BegunRestore::State::finished;
    write_begun_restore(settled.begun, ports.files);
  };
  const auto roll_back = [&] {
    if (abandon_restore(settled.plan, ports.files, ports.system)) return true;
    tell_half_way(ports.tell);
    return false;
  };
  runner.run_transaction(due_steps(restore_table(), settled.plan, ports, {}),
                         {.commit = finish, .roll_back = roll_back});
}

RestoreSpec begin_restore(const RestoreOptions& options, const BackupFile& backup,
                          const Advance& pace, const SeenRestore& seen, const Clock& clock) {
  const auto now = clock.now();
  auto bump = options.choices.bump;
  if (!bump) bump = bump_of({}, examine_snapshot(backup.snapshot(), Digest::optional, pace), now);
  return new_restore(seen, snapshot_identity(backup.snapshot()), time_stamp(now),
                     fresh_cluster_token(), *bump);
}

std::int64_t bump_of(std::optional<std::int64_t> wanted, const SnapshotReport& snapshot, Time now) {
  const auto since = std::chrono::duration_cast<Seconds>(now.time_since_epoch());
  return wanted.value_or(default_bump(snapshot.contents.revision, since.count()));
}

RestoreSpec read_restore_file(const std::string& file, const Files& files) {
  const auto path = absolute(file);
  if (const auto text = files.read(path)) return parse_restore_spec(*text, path);
  throw Error("there is no restore file " + path,
              "create one on a control plane: kcluster etcd restore plan FILE", Exit::usage);
}

std::string fresh_cluster_token() { return "kcluster-" + hex(random_bytes(16)); }

}  // namespace kcluster
