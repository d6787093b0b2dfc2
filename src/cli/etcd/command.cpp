#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "node/etcd/members.h"
#include "phases/etcd/commands.h"
#include "phases/etcd/defragment.h"

namespace kcluster {
namespace {

/// What the command line says; each row of the table uses its part.
struct EtcdOptions {
  EtcdSeen access;     ///< what is empty is taken from this node
  std::string member;  ///< name or id
  std::int64_t revision = 0;
  bool allow_quorum_loss = false, corrupt = false;
};

/// A row: `kcluster etcd NAME`, or `kcluster etcd GROUP NAME`.
struct EtcdCommand {
  const char *group, *name, *summary;
  EtcdEffect effect;
  void (*add)(CLI::App&, EtcdOptions&);
  void (*run)(const EtcdOptions&, Etcd&, Ports&);
};

void nothing(CLI::App&, EtcdOptions&) {}

void add_removal(CLI::App& command, EtcdOptions& options) {
  command.add_option("member", options.member, "member name or ID")->required();
  command.add_flag("--allow-quorum-loss", options.allow_quorum_loss,
                   "remove it even if the other members lose their quorum");
}

void add_leader(CLI::App& command, EtcdOptions& options) {
  command.add_option("member", options.member,
                     "member name or ID; default: the one with the newest data");
}

void add_revision(CLI::App& command, EtcdOptions& options) {
  command.add_option("revision", options.revision, "oldest revision to keep; default: the newest")
      ->check(CLI::PositiveNumber);
}

void add_corrupt(CLI::App& command, EtcdOptions& options) {
  command.add_flag("--corrupt", options.corrupt, "also disarm CORRUPT");
}

constexpr EtcdCommand kEtcdCommands[] = {
    {"", "members", "list members", EtcdEffect::reads, nothing,
     [](const EtcdOptions&, Etcd& etcd, Ports& ports) { report_etcd_members(etcd, ports); }},
    {"", "status", "show the health of each member, and the quorum", EtcdEffect::reads, nothing,
     [](const EtcdOptions&, Etcd& etcd, Ports& ports) {
       report_etcd_status(etcd, table_width(), ports);
     }},
    {"", "remove-member", "remove a member, unless the others would lose their quorum",
     EtcdEffect::changes, add_removal,
     [](const EtcdOptions& o, Etcd& etcd, Ports& ports) {
       remove_member(o.member, o.allow_quorum_loss ? QuorumLoss::allowed : QuorumLoss::refused,
                     etcd, ports.clock, ports.report);
     }},
    {"", "move-leader", "transfer leadership to another member", EtcdEffect::changes, add_leader,
     [](const EtcdOptions& o, Etcd& etcd, Ports& ports) {
       move_leader(o.member.empty() ? std::nullopt : std::optional(o.member), etcd, ports.report);
     }},
    {"", "defrag", "defragment the members one by one, the leader last", EtcdEffect::pauses,
     nothing,
     [](const EtcdOptions&, Etcd& etcd, Ports& ports) {
       defragment_members(etcd, ports.clock, ports.tell, ports.report);
     }},
    {"", "compact", "delete the history before a revision", EtcdEffect::changes, add_revision,
     [](const EtcdOptions& o, Etcd& etcd, Ports& ports) {
       compact_history(o.revision, etcd, ports.report);
     }},
    {"alarm", "list", "list alarms", EtcdEffect::reads, nothing,
     [](const EtcdOptions&, Etcd& etcd, Ports& ports) { report_etcd_alarms(etcd, ports); }},
    {"alarm", "disarm", "disarm alarms", EtcdEffect::changes, add_corrupt,
     [](const EtcdOptions& o, Etcd& etcd, Ports& ports) {
       disarm_alarms(o.corrupt ? Corrupt::disarmed : Corrupt::kept, etcd, ports.report);
     }},
};

void run_etcd_command(const Globals& globals, const EtcdCommand& row, const EtcdOptions& options) {
  LocalRunner runner(globals);
  run_on_etcd(options.access, row.effect, runner,
              [&](Etcd& etcd) { row.run(options, etcd, runner.ports()); });
  if (runner.dry_run() && globals.output == "text")
    print_text(would_change(runner));
  else
    print_results(runner.ports().report, globals.output);
}

void add_shared(CLI::App& command, EtcdOptions& options, EtcdEffect effect) {
  add_etcd_access(command, options.access);
  if (effect != EtcdEffect::reads) add_dry_run(command);
}

CLI::App& group_of(CLI::App& etcd, const std::string& name) {
  if (name.empty()) return etcd;
  for (auto* made : etcd.get_subcommands([](CLI::App*) { return true; }))
    if (made->get_name() == name) return *made;
  auto* made = etcd.add_subcommand(name, "list and disarm alarms");
  made->fallthrough();
  made->require_subcommand(1);
  return *made;
}

}  // namespace

void add_etcd_access(CLI::App& command, EtcdSeen& access) {
  command
      .add_option("--endpoints", access.endpoints,
                  "client URLs, comma-separated; default: from this node's manifests")
      ->delimiter(',');
  command.add_option("--cacert", access.authority_file, "etcd's CA certificate");
  command.add_option("--cert", access.certificate_file, "client certificate");
  command.add_option("--key", access.key_file, "client key");
}

void add_etcd(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& row : kEtcdCommands) {
    auto options = std::make_shared<EtcdOptions>();
    auto* made = group_of(command, row.group).add_subcommand(row.name, row.summary);
    made->fallthrough();
    row.add(*made, *options);
    add_shared(*made, *options, row.effect);
    add_output(*made, session.globals);
    const bool is_status = std::string_view(row.name) == "status";
    const auto machines = row.effect == EtcdEffect::pauses ? add_changed_machines(*made, {})
                          : is_status                      ? add_machines_file(*made)
                                                           : nullptr;
    runs(*made, session, [&session, &row, options, machines, is_status] {
      if (!machines || machines->file.empty())
        return run_etcd_command(session.globals, row, *options);
      if (is_status) return etcd_status_from_file(session.globals, *machines);
      defragment_from_file(session.globals, *machines);
    });
  }
  add_etcd_backup(command, session);
  add_etcd_backups(command, session);
  add_etcd_verify(command, session);
  add_etcd_restore(command, session);
  add_etcd_drill(command, session);
  add_etcd_objects(command, session);
  add_etcd_undelete(command, session);
  add_etcd_decrypt(command, session);
}

}  // namespace kcluster
