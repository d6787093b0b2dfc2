#include "cli/app.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>

#include "base/error.h"
#include "base/program.h"
#include "base/text.h"
#include "cli/audit.h"
#include "cli/bundle.h"
#include "cli/check.h"
#include "cli/command_log.h"
#include "cli/doctor.h"
#include "cli/flag_rules.h"
#include "cli/machines/commands.h"
#include "cli/session.h"
#include "cli/slip.h"
#include "cli/typed_words.h"

namespace kcluster {
namespace {

constexpr Command kCommands[] = {
    {"init", "create a cluster with this node as its first control plane", add_init},
    {"join", "add this node to a cluster as a worker or control plane", add_join},
    {"apply", "make the machines of a file a cluster, and keep it so, over ssh", add_apply},
    {"upgrade", "upgrade a cluster, or roll the upgrade back", add_upgrade},
    {"reset", "undo init or join on this node", add_reset},
    {"preflight", "check whether this node meets the requirements; changes nothing", add_preflight},
    {"status", "show cluster status: nodes, components, etcd, certificates, tokens", add_status},
    {"check", "try the cluster as its users will: pods, network, Services, DNS, logs", add_check},
    {"doctor", "diagnose this node: root causes first, each with a fix", add_doctor},
    {"audit", "check this node and its cluster against the CIS Kubernetes Benchmark", add_audit},
    {"etcd", "inspect and maintain the cluster's etcd", add_etcd},
    {"pod-network", "manage this node's part of the bridge network (--pod-network bridge)",
     add_pod_network},
    {"virtual-ip", "maintain this control plane's part of the virtual IP (--virtual-ip)",
     add_virtual_ip},
    {"exec", "run a command as root on the machines of a file", add_exec},
    {"reboot", "patch and reboot the machines of a file, without an outage", add_reboot},
    {"agent", "serve kcluster apply, which starts this over ssh", add_agent},
    {"node", "remove a node from the cluster", add_node},
    {"token", "manage bootstrap tokens", add_token},
    {"join-command", "print a ready-to-run join command", add_join_command},
    {"reconfigure", "change the settings or addresses of a running cluster", add_reconfigure},
    {"certs", "check and renew certificates, rotate CAs", add_certs},
    {"encryption", "encrypt Secrets at rest, on all control planes", add_encryption},
    {"kubeconfig", "create kubeconfigs for users", add_kubeconfig_files},
    {"config", "print and check configuration files", add_config},
    {"bundle", "create and load image bundles for offline nodes", add_bundle},
    {"history", "show the commands that changed this node, and how they ended", add_history},
    {"recover", "restore static pods and start the kubelet after an interrupted command",
     add_recover},
    {"completion", "print a shell completion script", add_completion},
    {"man", "write the man pages to a directory", add_manual},
    {"version", "print the version of kcluster", add_version},
};

void add_globals(CLI::App& app, Globals& globals) {
  app.add_option("--rootfs", globals.rootfs, "the node's root directory")
      ->check(CLI::ExistingDirectory);
  app.add_option("-v,--v", globals.verbosity,
                 "verbosity: 0 phases, 1 every change, 2 every HTTP request")
      ->check(CLI::Range(0, 10));
  app.add_option("--vmodule", globals.vmodule,
                 "kubeadm's log levels by source file; has no effect");
  app.add_option("--progress", globals.progress, "lines, live, json or none (on stderr)");
}

/// A subcommand that refuses its parent's flags still takes those that every command has.
void repeat_globals(CLI::App& command, Globals& globals) {
  if (!command.get_fallthrough()) {
    const auto own = command.get_options().size();
    add_globals(command, globals);
    const auto all = command.get_options();
    for (auto* option : std::span(all).subspan(own)) option->group("");  // listed at the top only
  }
  for (auto* below : command.get_subcommands({})) repeat_globals(*below, globals);
}

using Words = std::span<const std::string>;
constexpr const char* kSummary = "bootstrap and manage Kubernetes clusters";

void build(CLI::App& app, Session& session, const std::function<bool(std::string_view)>& wanted) {
  app.require_subcommand(1);
  app.fallthrough();
  add_globals(app, session.globals);
  for (const auto& row : kCommands) {
    auto* command = app.add_subcommand(row.name, row.summary);
    command->fallthrough();
    if (wanted(row.name)) row.add(*command, session);
  }
  repeat_globals(app, session.globals);
  set_flag_rules(app);
}

/// Only the commands that the words may mean get their options: half of a start would go into
/// hundreds of them otherwise.
void build_for(CLI::App& app, Session& session, Words words) {
  build(app, session, [words](std::string_view name) {
    return std::find(words.begin(), words.end(), name) != words.end();
  });
}

/// Two forms that kubeadm takes: `help COMMAND`, and a command's flags before its name.
void put_command_first(const CLI::App& app, std::vector<std::string>& words) {
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  auto first = words.begin();
  bool all_global = true;
  while (first != words.end() && first->starts_with('-')) {
    const auto name = first->substr(0, first->starts_with("--") ? first->find('=') : 2);
    all_global = all_global && app.get_option_no_throw(name) != nullptr;
    const bool valued =
        first->find('=') == std::string::npos && (first->starts_with("--") || first->size() == 2);
    first += valued && first + 1 != words.end() ? 2 : 1;
  }
  const auto named = [&](const Command& row) { return *first == row.name; };
  if (all_global || first == words.end() || std::ranges::none_of(kCommands, named)) return;
  std::rotate(words.begin(), first, std::find_if(first, words.end(), [](const auto& word) {
                return word.starts_with('-');
              }));
}

int fail(const Error& error, std::span<char* const> argv, CommandLog& log) {
  log.failed(error);
  const std::string text = conceal(render(error), argv);
  std::fwrite(text.data(), 1, text.size(), stderr);
  return static_cast<int>(called_as_kubeadm() ? Exit::failed : error.exit);
}

// CLI11 reports --help by throwing too; what is left is the user's slip.
int read_and_run(CLI::App& app, Session& session, Words words) {
  try {
    app.parse(reversed_words(app, words));
  } catch (const CLI::Success& help) {
    return app.exit(help);
  } catch (const CLI::ParseError& slip) {
    throw slip_of(app, slip);
  }
  session.run();
  session.globals.log->succeeded();
  return static_cast<int>(Exit::ok);
}

}  // namespace

Outline whole_program() {
  CLI::App app(kSummary, "kcluster");
  Session session;
  build(app, session, [](std::string_view) { return true; });
  return outline_of(app);
}

int run_app(int argc, char** argv) {
  const std::span<char* const> typed{argv, static_cast<std::size_t>(argc)};
  const auto log = std::make_shared<CommandLog>(
      join(std::vector<std::string>(typed.begin(), typed.end()), " "),
      [typed](std::string text) { return conceal(std::move(text), typed); });
  try {
    CLI::App app(kSummary, "kcluster");
    Session session;
    session.globals.log = log;
    auto words = typed_words(typed);
    build_for(app, session, words);
    put_command_first(app, words);
    return read_and_run(app, session, words);
  } catch (const Error& error) {
    return fail(error, typed, *log);
  } catch (const std::exception& foreign) {
    return fail(Error(foreign.what(), "this is a bug in kcluster; please report it"), typed, *log);
  }
}

}  // namespace kcluster
