#include "cli/app.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <span>
#include <string_view>

#include "base/attempt.h"
#include "base/error.h"
#include "base/program.h"
#include "base/text.h"
#include "cli/audit.h"
#include "cli/bundle.h"
#include "cli/check.h"
#include "cli/command_log.h"
#include "cli/doctor.h"
#include "cli/flag_rules.h"
#include "cli/help/help_text.h"
#include "cli/machines/commands.h"
#include "cli/session.h"
#include "cli/slip.h"
#include "cli/terminal.h"
#include "cli/typed_words.h"
#include "host/real_clock.h"
#include "host/real_files.h"
#include "machines/transport/protocol.h"
#include "node/user_phases/declared.h"
#include "phases/catalog/user_phase_places.h"
#include "status/timer_results.h"

namespace kcluster {
namespace {

// The headings of --help. It does not list the commands that only kcluster and its package run.
constexpr const char* kBuild = "Create a cluster, add and remove nodes";
constexpr const char* kInspect = "Inspect and troubleshoot";
constexpr const char* kMaintain = "Maintain and back up";
constexpr const char* kSecure = "Certificates and access";
constexpr const char* kOther = "Configuration and tools";
constexpr const char* kInternal = "";

constexpr Command kCommands[] = {
    {"apply", "create or update a whole cluster from one file, over ssh", add_apply, kBuild},
    {"preflight", "check whether this node meets the requirements", add_preflight, kBuild},
    {"init", "create a cluster with this node as its first control plane", add_init, kBuild},
    {"join", "add this node to a cluster as a worker or control plane", add_join, kBuild},
    {"join-command", "print a ready-to-run join command", add_join_command, kBuild},
    {"node", "remove a node from the cluster", add_node, kBuild},
    {"reset", "undo init or join on this node", add_reset, kBuild},
    {"status", "show the health of nodes, components, etcd and certificates", add_status, kInspect},
    {"check", "test that pods, the network, Services, DNS and logs work", add_check, kInspect},
    {"doctor", "diagnose this node: root causes first, each with a fix", add_doctor, kInspect},
    {"history", "show who ran which changing command, and how it ended", add_history,
     kInspect},
    {"recover", "restart static pods and kubelet after an interrupted command", add_recover,
     kInspect},
    {"upgrade", "upgrade a cluster, or roll the upgrade back", add_upgrade, kMaintain},
    {"reconfigure", "change the settings or addresses of a running cluster", add_reconfigure,
     kMaintain},
    {"etcd", "back up, restore, inspect and maintain etcd", add_etcd, kMaintain},
    {"reboot", "drain, patch and reboot the machines of a file in turn", add_reboot, kMaintain},
    {"exec", "run a command as root on the machines of a file", add_exec, kMaintain},
    {"certs", "check and renew certificates, rotate CAs", add_certs, kSecure},
    {"token", "manage bootstrap tokens", add_token, kSecure},
    {"kubeconfig", "create, list and revoke the kubeconfigs of users", add_kubeconfig_files, kSecure},
    {"encryption", "encrypt Secrets at rest, on all control planes", add_encryption, kSecure},
    {"audit", "check this node and its cluster against the CIS benchmark", add_audit, kSecure},
    {"config", "generate, print, check and revert configuration files", add_config, kOther},
    {"bundle", "create, verify and load bundles for machines without internet access", add_bundle, kOther},
    {"completion", "print a shell completion script", add_completion, kOther},
    {"version", "print the version of kcluster", add_version, kOther},
    {"agent", "serve kcluster apply, which starts this over ssh", add_agent, kInternal},
    {"pod-network", "manage this node's part of the built-in pod network", add_pod_network,
     kInternal},
    {"api-balancer", "manage this node's balancer for the API servers", add_api_balancer,
     kInternal},
    {"virtual-ip", "maintain this control plane's part of the virtual IP (--virtual-ip)",
     add_virtual_ip, kInternal},
    {"expire-volumes", "remove local-path's deleted volumes that are due (keepDeletedVolumes)",
     add_expire_volumes, kInternal},
    {"man", "write the man pages to a directory", add_manual, kInternal},
};

void add_globals(CLI::App& app, Globals& globals) {
  app.add_option("--rootfs", globals.rootfs, "the node's root directory; default: /")
      ->check(CLI::ExistingDirectory);
  app.add_option("-v,--v", globals.verbosity,
                 "verbosity: 0 (default), 1 every phase and change, 2 every HTTP request")
      ->check(CLI::Range(0, 10));
  app.add_option("--vmodule", globals.vmodule,
                 "kubeadm's log levels by source file; has no effect");
  app.add_option("--progress", globals.progress,
                 "progress on stderr: lines, live, json or none; default: live on a terminal")
      ->type_name("FORMAT:{lines,live,json,none}");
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
  app.group("Commands");
  app.set_help_flag("-h,--help", "show this help");
  add_globals(app, session.globals);
  for (const auto& row : kCommands) {
    auto* command = app.add_subcommand(row.name, row.summary);
    command->fallthrough();
    if (wanted(row.name)) row.add(*command, session);
    command->group(row.group);  // last, or its subcommands would inherit it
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

/// For the agent that has started this command.
void write_error_file(const Error& error, std::span<char* const> argv) {
  if (const char* path = ::secure_getenv(kErrorFileVariable))
    attempt([&] { return RealFiles("/").write(path, conceal(error_file_text(error), argv), {0600}); });
}

/// If systemd has started this process for one of kcluster's timers. `error` is "" for a success.
void note_result_for_timer(const std::string& error) {
  if (::getppid() != 1 || ::secure_getenv("INVOCATION_ID") == nullptr) return;
  attempt([&] {
    RealFiles files("/");
    if (const auto timer = timer_of_process(files); !timer.empty())
      note_timer_result(timer, error, RealClock::time_of_day(), files);
  });
}

int fail(const Error& error, std::span<char* const> argv, CommandLog& log) {
  log.failed(error);
  print_text(conceal(render(error), argv), stderr);
  write_error_file(error, argv);
  if (error.exit != Exit::interrupted) note_result_for_timer(conceal(error.what(), argv));
  return static_cast<int>(called_as_kubeadm() ? Exit::failed : error.exit);
}

void add_user_phases(CLI::App& command, std::vector<std::string> names, const Globals& globals) {
  if (names.back() == "phase") names.pop_back();
  const auto rows = attempt(
      [&] {
        const RealFiles files(globals.rootfs);
        check_user_phase_places(files);
        return user_phase_rows(declared_phases(join(names, " "), files));
      });
  auto footer = command.get_footer();
  if (!rows && !footer.empty())
    print_text("warning: your own phases are not listed: " + rows.why + "\n", stderr);
  if (!rows || rows->size() == 1) return;
  for (const auto& row : *rows) footer += fmt::format("  {} {}\n", row.path, row.summary);
  command.footer(footer);
}

std::string help_for_chosen(CLI::App& app, const Globals& globals) {
  std::vector<std::string> names;
  auto* chosen = &app;
  while (!chosen->get_subcommands().empty()) {
    chosen = chosen->get_subcommands().front();
    names.push_back(chosen->get_name());
  }
  if (!names.empty()) add_user_phases(*chosen, names, globals);
  return help_text(outline_of(app), names, terminal_size(stdout).columns);
}

// CLI11 reports --help by throwing too; what is left is the user's slip.
void read_command_line(CLI::App& app, Session& session, std::vector<std::string> words) {
  if (words.empty()) words.emplace_back("--help");
  if (std::ranges::find_first_of(words, kCommands, {}, {}, &Command::name) == words.end())
    for (auto& word : words)
      if (word == "--version" || word == "-version") word = "version";
  build_for(app, session, words);
  put_command_first(app, words);
  try {
    app.parse(reversed_words(app, words));
  } catch (const CLI::Success&) {
    session.run = [&] { print_text(help_for_chosen(app, session.globals)); };
  } catch (const CLI::ParseError& slip) {
    throw slip_of(app, slip, words, whole_program());
  }
}

}  // namespace

std::string chosen_command(std::vector<std::string> words) {
  CLI::App app(kSummary, "kcluster");
  Session session;
  read_command_line(app, session, std::move(words));
  return session.globals.command;
}

void run_command(std::vector<std::string> words, CommandHost& host) {
  CLI::App app(kSummary, "kcluster");
  Session session;
  session.globals.host = &host;
  read_command_line(app, session, std::move(words));
  session.run();
}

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
    read_command_line(app, session, typed_words(typed));
    session.run();
    clear_live_line();
    log->succeeded();
    note_result_for_timer("");
    return static_cast<int>(Exit::ok);
  } catch (const Error& error) {
    return fail(error, typed, *log);
  } catch (const std::exception& foreign) {
    return fail(Error(foreign.what(), "this is a bug in kcluster; please report it"), typed, *log);
  }
}

}  // namespace kcluster
