#include <CLI/App.hpp>

#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "machines/executor/executor.h"
#include "machines/executor/members.h"
#include "manifest/encryption.h"
#include "phases/encryption/fleet.h"
#include "phases/encryption/workflow.h"

namespace kcluster {
namespace {

struct EncryptionCommand {
  EncryptionWish wish;
  const char* summary;
};
constexpr EncryptionCommand kCommands[] = {
    {EncryptionWish::enable, "encrypt Secrets at rest, existing ones included"},
    {EncryptionWish::rotate,
     "create a new key, rewrite all Secrets with it, and retire the old key"},
    {EncryptionWish::disable, "store Secrets unencrypted again and retire the key"},
};

void show(const Globals& globals) {
  LocalRunner runner(globals);
  report_encryption(runner);
  print_results(runner.ports().report, globals.output);
}

void change(const Globals& globals, EncryptionWish wish, const std::string& kind) {
  LocalRunner runner(globals);
  encrypt_cluster(wish, kind, runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
}

void add_change(CLI::App& command, Session& session, const EncryptionCommand& row) {
  auto kind = std::make_shared<std::string>();
  auto* c = command.add_subcommand(name_of(row.wish), row.summary);
  if (row.wish != EncryptionWish::disable) {
    const auto kinds = encryption_kinds();
    c->add_option("--provider", *kind,
                  "encryption provider: secretbox, aescbc or aesgcm; default: secretbox")
        ->check(CLI::IsMember(std::vector<std::string>(kinds.begin(), kinds.end())));
  }
  add_dry_run(*c, "show the first step; change nothing");
  add_output(*c, session.globals);
  const auto machines = add_changed_machines(*c, {"--provider"});
  runs(*c, session, [&session, &row, kind, machines] {
    if (machines->file.empty()) return change(session.globals, row.wish, *kind);
    run_upkeep(session.globals, *machines, {.control_planes_only = true}, [&](Executor& executor, Members& members) {
      change_cluster_encryption(name_of(row.wish), *kind, executor, members);
    });
  });
}

}  // namespace

void add_encryption(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  auto* status = command.add_subcommand(
      "status", "show each API server's encryption key, and how Secrets are stored in etcd");
  add_output(*status, session.globals);
  const auto machines = add_machines_file(*status);
  runs(*status, session, [&session, machines] {
    if (machines->file.empty()) return show(session.globals);
    run_on_control_plane(session.globals, *machines, {"encryption", "status"});
  });
  for (const auto& row : kCommands) add_change(command, session, row);
}

}  // namespace kcluster
