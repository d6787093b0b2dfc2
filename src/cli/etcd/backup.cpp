#include <fmt/format.h>
#include <CLI/App.hpp>

#include "archive/archive.h"
#include "base/attempt.h"
#include "base/error.h"
#include "cli/advance.h"
#include "cli/etcd/backup.h"
#include "cli/machines/commands.h"
#include "cli/node.h"
#include "cli/output.h"
#include "cli/reach.h"
#include "kube/client.h"
#include "kube/kubeconfig.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "observe/backup.h"
#include "observe/stored_configuration.h"
#include "phases/etcd/archive.h"
#include "report/etcd.h"
#include "report/snapshot.h"
#include "status/last_backup.h"

namespace kcluster {
namespace {

void check(const BackupOptions& options) {
  const bool has_source = !options.seal.key_file.empty() || options.seal.passphrase_fd >= 0;
  if (has_source && !options.encrypt)
    throw Error("a key file or passphrase was given without --encrypt", "add --encrypt",
                Exit::usage);
  if (options.encrypt && options.snapshot_only)
    throw Error("a plain snapshot cannot be encrypted", "remove --snapshot-only", Exit::usage);
}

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

ArchivePlan plan_of(const Path& file, const EtcdHealth& health, Ports& ports) {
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

SnapshotReport save(const BackupOptions& options, const Path& file, const BackupFrom& from,
                    const EtcdHealth& health, const SealSource* seal, Node& node) {
  auto& ports = node.ports();
  const auto pace = told_advance("backup", ports.tell, node.stop());
  if (options.snapshot_only) return save_snapshot(from, file, ports.files, pace, ports.tell);
  auto plan = plan_of(file, health, ports);
  plan.seal = seal;
  const auto saved = save_archive(from, plan, ports.files, ports.clock, pace, ports.tell);
  if (!seal)
    tell(ports.tell, {Event::Kind::warning, file.string(),
                      "the backup contains the cluster's private keys: store it safely"});
  return saved;
}

/// For `kcluster status`. The backup is good without it.
void note(const SnapshotReport& saved, const Path& file, Node& node) {
  auto& ports = node.ports();
  const auto noted = attempt([&] {
    node.hold();
    note_backup({ports.clock.now(), file.string(), saved.contents.revision}, ports.files);
    return true;
  });
  if (!noted)
    tell(ports.tell,
         {Event::Kind::warning, "", "`kcluster status` will not show this backup: " + noted.why});
}

void run_backup(const Globals& globals, const BackupOptions& options) {
  if (settle_backup_timer(globals, options)) return;
  Node node(globals, Node::Effects::real);
  auto& ports = node.ports();
  const auto target = backup_target(options, ports.files, ports.clock.now());
  const auto reached = reach_etcd(options.access, ports.files);
  const auto etcd = ports.etcd(etcd_access(reached, ports.files));
  const auto health = look_at_health(*etcd);
  const auto member = backup_member(health);
  if (options.dry_run) {
    ports.report.results.push_back(rehearsal(member, target.file));
    return print_results(ports.report, globals.output);
  }
  std::optional<SealSource> source;
  if (options.encrypt)
    source = read_seal_source(options.seal, Ask::twice, ports.files, node.stop());
  const auto* seal = source ? &*source : nullptr;
  if (target.folder) clear_left_backups(*target.folder, ports.files);
  tell(ports.tell,
       {Event::Kind::began, "backup", "the database of " + member_label(member.member)});
  const auto saved = save(options, target.file, {member.endpoint, *etcd}, health, seal, node);
  tell(ports.tell, {Event::Kind::ended, "backup", "saved and verified"});
  note(saved, target.file, node);
  ports.report.results.push_back(snapshot_result(saved, target.file.string()));
  prune_target(options, target, seal, ports);
  print_results(ports.report, globals.output);
}

}  // namespace

BackupTarget backup_target(const BackupOptions& options, const Files& files, Time now) {
  const Path path = absolute(options.place);
  const auto seen = files.look(files.resolved(path));
  const bool is_folder = !path.has_filename() || (seen && seen->kind == Stat::Kind::folder);
  if (!is_folder && options.keep)
    throw Error(fmt::format("{} is not a directory", path.string()), "--keep needs a directory",
                Exit::usage);
  if (!is_folder) return {path, std::nullopt};
  return {path / backup_name(options.names(), now), path};
}

void add_etcd_backup(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<BackupOptions>();
  auto* command = etcd.add_subcommand(
      "backup", "back up etcd's data, keys and configuration to one verified file");
  command->fallthrough();
  command->add_option(
      "place", options->place,
      "file, or directory for a file named after the time; default: the current directory");
  command->add_flag("--snapshot-only", options->snapshot_only,
                    "save only a plain snapshot, as etcdutl does");
  command->add_flag("--encrypt", options->encrypt,
                    "encrypt the backup with a passphrase or a key file");
  add_seal_options(*command, options->seal);
  command->add_option("--keep", options->keep, "keep only the newest N backups")
      ->check(CLI::PositiveNumber);
  auto* install = command->add_flag("--install-timer", options->install_timer,
                                    "install a systemd timer that takes such backups");
  command
      ->add_option("--schedule", options->schedule,
                   "timer schedule in systemd.time(7) format; default: daily")
      ->needs(install);
  command->add_flag("--remove-timer", options->remove_timer, "remove the timer")->excludes(install);
  add_etcd_access(*command, options->access);
  command->add_flag("--dry-run", options->dry_run, "show what would be saved; save nothing");
  add_output(*command, session.globals);
  const auto machines = add_machines_file(*command, {"place", "--snapshot-only", "--encrypt",
                                                     "--key-file", "--passphrase-fd", "--keep"});
  runs(*command, session, [&session, options, machines] {
    check(*options);
    if (!machines->file.empty()) return back_up_from_machines(session.globals, *machines, *options);
    run_backup(session.globals, *options);
  });
}

}  // namespace kcluster
