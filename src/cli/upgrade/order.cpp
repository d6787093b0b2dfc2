#include <CLI/App.hpp>
#include "base/error.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/upgrade/command.h"
#include "phases/upgrade/order.h"

namespace kcluster {
namespace {

void run_upgrade_order(const Globals& globals, const std::string& kubeconfig) {
  LocalRunner runner(globals);
  report_upgrade_order(kubeconfig, runner.ports());
  print_results(runner.ports().report, globals.output);
}

/// What a subcommand does not know, it leaves to its parent.
void refuse_beside(const CLI::App& chosen, const CLI::Option& flag) {
  if (flag.count() == 0) return;
  const auto name = "kcluster upgrade " + chosen.get_name();
  if (chosen.get_option_no_throw(flag.get_name()))
    throw Error(flag.get_name() + " must come after the subcommand",
                "for example: " + name + " " + flag.get_name() + " FILE", Exit::usage);
  throw Error(name + " has no flag " + flag.get_name(), "`" + name + " --help` lists its flags",
              Exit::usage);
}

}  // namespace

void add_upgrade_order(CLI::App& command, Session& session) {
  auto kubeconfig = std::make_shared<std::string>();
  add_kubeconfig(command, *kubeconfig);
  add_output(command, session.globals);
  command.require_subcommand(0, 1);
  const auto* flag = command.get_option("--kubeconfig");
  command.callback([&command, &session, flag, kubeconfig] {
    if (const auto chosen = command.get_subcommands(); !chosen.empty())
      return refuse_beside(*chosen.front(), *flag);
    session.globals.command = "kcluster upgrade";
    session.run = [&session, kubeconfig] { run_upgrade_order(session.globals, *kubeconfig); };
  });
}

}  // namespace kcluster
