#include "cli/machines/driver.h"

#include <fmt/format.h>
#include <unistd.h>
#include <CLI/App.hpp>
#include <algorithm>

#include "agent/hook.h"
#include "agent/serve.h"
#include "base/text.h"
#include "base/warnings.h"
#include "cli/command_host.h"
#include "cli/confirm.h"
#include "cli/etcd/seal_source.h"
#include "cli/local_runner.h"
#include "host/fd.h"
#include "node/api_shutdown.h"
#include "node/read_configuration.h"
#include "phases/setup/inputs.h"
#include "phases/setup/tool_directory.h"
#include "plan/machines/implied_settings.h"
#include "plan/machines/selection.h"

namespace kcluster {
namespace {

/// Waiting is shown on the board, by machine.
Globals without_progress(Globals globals) {
  globals.progress = "none";
  return globals;
}

Globals for_driver(const Globals& globals) {
  auto own = without_progress(globals);
  own.drives_fleet = true;
  return own;
}

/// A machine that has left the file goes by its address.
std::string machine_name(const SshTarget& target, const MachinesFile& file) {
  for (const auto& machine : file.machines)
    if (machine.ssh.host == target.host && machine.ssh.port == target.port) return machine.name;
  return target.host;
}

/// A machine that has left the file is no longer trusted, whatever it was.
SudoGroup sudo_group(const SshTarget& target, const MachinesFile& file) {
  const bool is_control_plane = std::ranges::any_of(file.machines, [&](const MachineSpec& each) {
    return each.control_plane && each.ssh.host == target.host && each.ssh.port == target.port;
  });
  return is_control_plane ? SudoGroup::control_planes : SudoGroup::others;
}

Fleet::OpenAgent agent_opener(CommandHost* host, Driver& driver) {
  if (host != nullptr) return std::bind_front(&CommandHost::connect, host);
  return [&driver](const SshTarget& target, const std::function<void()>& responds) {
    return driver.steps.watch(machine_name(target, driver.file),
                              driver.login.open(target, sudo_group(target, driver.file), responds));
  };
}

MachineEvents progress_sink(CommandHost* host, Board& board) {
  if (host != nullptr) return std::bind_front(&CommandHost::show, host);
  return std::bind_front(&Board::show, &board);
}

/// The prompt comes after the board's last line. `reset` has always asked, whatever its output.
Approve approval(bool yes, const Globals& globals, Driver& driver) {
  return [yes, &globals, &driver](const std::string& question) {
    driver.board.close();
    const bool answered = yes || question.empty();
    if (globals.command != "kcluster reset" || globals.output == "text" || driver.runner.dry_run())
      return plan_approval(answered, globals, driver.runner)(question);
    prompt_unless(answered, "--yes", driver.runner)(question);
    return true;
  };
}

LoginOptions login_options(const MachinesOptions& options, const std::stop_token& stop) {
  const auto password = [options, stop](SudoGroup group, const std::string& host) {
    if (options.sudo_password_fd < 0 && !::isatty(STDERR_FILENO))
      throw Error("sudo asks for a password, and there is no terminal",
                  "allow sudo without one, or use --sudo-password-fd");
    const auto prompt = group == SudoGroup::control_planes
                            ? std::string("sudo password on the control planes: ")
                            : fmt::format("sudo password on the workers ({} asks): ", host);
    return read_passphrase(options.sudo_password_fd, Ask::once, {prompt, "use --sudo-password-fd"},
                           stop);
  };
  return {.accept_new_host_keys = options.accept_new_host_keys,
          .terminal = ::isatty(STDIN_FILENO) != 0,
          .sudo_password = password,
          .shares_sudo_password = options.sudo_password_fd >= 0};
}

MachinesFile with_own_ssh_user(MachinesFile file, const MachinesOptions& options,
                               const Ports& ports) {
  const auto user = options.ssh_user.empty() ? ports.environment("KCLUSTER_SSH_USER").value_or("")
                                             : options.ssh_user;
  if (user.empty()) return file;
  if (!is_ssh_name(user))
    throw Error("invalid ssh user \"" + user + "\"", "use letters, digits, '.', '_' and '-'",
                Exit::usage);
  file.ssh.user = user;
  for (auto& machine : file.machines) machine.ssh.user = user;
  return file;
}

}  // namespace

/// ssh expands the ~ of its own files.
MachinesFile parse_machines_file(std::string_view text, const std::string& name,
                                 const Ports& ports) {
  auto file = load_machines(text, name);
  add_implied_settings(file);
  if (auto& backup = file.backup)
    for (auto* path : {&backup->key_file, &backup->public_key, &backup->store.ca_file,
                       &backup->store.credentials_file})
      *path = with_home(*path, ports);
  for (auto* path : {&file.bundle, &file.bundle_settings.public_key})
    *path = with_home(*path, ports);
  return file;
}

MachinesFile read_machines_file(const std::string& name, const Ports& ports) {
  return parse_machines_file(read_configuration(name, ports.files), name, ports);
}

Driver::Driver(const Globals& globals, const MachinesOptions& options, bool yes,
               std::optional<MachinesFile> given)
    : runner(for_driver(globals)),
      file(with_own_ssh_user(
          given ? std::move(*given) : read_machines_file(options.file, runner.observed()), options,
          runner.observed())),
      left_out(left_out_machines(file, {options.only, options.except})),
      has_selection(options.has_selection),
      board(choose_progress(globals.progress), globals.verbosity, runner.stop()),
      login(login_options(options, runner.stop()), runner.observed(), runner.stop()),
      fleet(file, agent_opener(globals.host, *this), progress_sink(globals.host, board)),
      executor(file, fleet, runner, approval(yes, globals, *this),
               {options.skip_hooks, options.allow_downgrade, globals.verbosity > 0}) {
  raise_open_file_limit();
  if (!runner.dry_run()) remove_abandoned_tool_directories(runner.ports_for_tools());
  runner.observed().tell = [show = progress_renderer(choose_progress(globals.progress), 0,
                                                     PhaseLines::brief)](const Event& event) {
    if (event.kind == Event::Kind::warning || event.kind == Event::Kind::notice) show(event);
  };
  tell_warnings(runner.observed().tell, file.warnings);
  for (const auto& machine : file.machines)
    if (!machine.control_plane && left_out.contains(machine.name)) fleet.leave_out(machine.name);
}

void Driver::require_no_failure() const {
  std::vector<std::string> absent;
  for (const auto& machine : file.machines)
    if (!machine.control_plane && fleet.is_unreachable(machine.name) &&
        !left_out.contains(machine.name))
      absent.push_back(machine.name);
  try {
    fleet.require_no_failure();
  } catch (Error& error) {
    if (has_selection && absent.size() == error.findings.size())
      error.remedy = "to run without them while they are off, add: --except " + join(absent, ",");
    throw;
  }
}

void add_selection(CLI::App& command, MachinesOptions& options, const std::string& what) {
  const auto add = [&](const char* flag, std::vector<std::string>& terms, const std::string& help) {
    command
        .add_option(flag, terms,
                    help + ": names, roles or the file's labels as KEY=VALUE, comma-separated")
        ->type_name("MACHINES")
        ->delimiter(',')
        ->allow_extra_args(false);
  };
  add("--only", options.only, "work only on these " + what);
  add("--except", options.except, "leave out these " + what);
  options.has_selection = true;
}

void Driver::locked(const std::function<void()>& work) {
  try {
    executor.locked([&] {
      board.close();
      work();
    });
    board.close();
  } catch (Interrupted& stop) {
    for (const auto& step : steps.list())
      stop.findings.push_back(
          {Finding::Weight::warning, "", "", "goes on without this command: " + step});
    throw;
  }
}

std::shared_ptr<MachinesOptions> add_machines_file(CLI::App& command,
                                                   const std::vector<std::string>& compatible) {
  auto options = std::make_shared<MachinesOptions>();
  const auto local = command.get_options([&](const CLI::Option* option) {
    const auto name = option->get_name();
    return name != "--help" && name != "--output" && std::ranges::count(compatible, name) == 0;
  });
  auto* file = command.add_option(command.get_option_no_throw("-f") ? "--file" : "-f,--file",
                                  options->file, "work on the machines of this file, over ssh");
  for (auto* option : local) file->excludes(option);
  add_login_flags(command, *options);
  return options;
}

void add_login_flags(CLI::App& command, MachinesOptions& options) {
  command.add_flag("--accept-new-host-keys", options.accept_new_host_keys,
                   "trust ssh host keys that are not known yet");
  command
      .add_option("--ssh-user", options.ssh_user,
                  "log in to all machines as this user; default: $KCLUSTER_SSH_USER, else as the "
                  "file or ssh's configuration says")
      ->type_name("USER");
  command.add_option(
      "--sudo-password-fd", options.sudo_password_fd,
      "read one sudo password for all machines from this file descriptor; default: prompt for the "
      "control planes' and for the workers'");
}

void add_yes(CLI::App& command, MachinesOptions& options) {
  if (command.get_option_no_throw("--yes") == nullptr)
    command.add_flag("-y,--yes", options.yes, "has no effect: this command does not prompt");
}

std::shared_ptr<MachinesOptions> add_changed_machines(CLI::App& command,
                                                      std::vector<std::string> compatible,
                                                      Hooks hooks) {
  compatible.emplace_back("--dry-run");
  auto options = add_machines_file(command, compatible);
  add_yes(command, *options);
  command.add_flag("--allow-downgrade", options->allow_downgrade,
                   "with a file: go on although a machine has a newer kcluster");
  if (hooks == Hooks::run)
    command
        .add_option("--skip-hooks", options->skip_hooks,
                    "hooks of the file to skip, comma-separated")
        ->delimiter(',')
        ->allow_extra_args(false);
  return options;
}

void add_agent(CLI::App& command, Session& session) {
  const auto* hook = command.add_option("--hook")->group("");
  const auto* restart = command.add_flag("--await-api-restart")->group("");
  runs(command, session, [&session, hook, restart] {
    if (restart->count() > 0)
      return await_api_restart(read_only(LocalRunner(session.globals).observed()));
    if (hook->count() > 0) {
      LocalRunner runner(session.globals);
      const auto request = read_configuration(hook->as<std::string>(), runner.ports().files);
      return run_requested_hook(require_json(request, "the hook"), runner);
    }
    auto globals = without_progress(session.globals);
    globals.log.reset();  // its steps keep their own
    LocalRunner runner(globals);
    serve_driver(STDIN_FILENO, STDOUT_FILENO, runner.ports());
  });
}

}  // namespace kcluster
