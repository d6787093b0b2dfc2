#include "base/error.h"
#include "cli/session.h"
#include "config/duration.h"

#include <CLI/App.hpp>
#include <utility>

namespace kcluster {
namespace {

std::string words_of(const CLI::App& command) {
  const auto* above = command.get_parent();
  return above ? words_of(*above) + " " + command.get_name() : command.get_name();
}

/// The flag may also stand before the subcommand, as in `kcluster token --dry-run create`.
void read_dry_run(const CLI::App& command, Globals& globals) {
  if (const auto* above = command.get_parent()) read_dry_run(*above, globals);
  const auto* flag = command.get_option_no_throw("--dry-run");
  if (!flag) return;
  globals.has_dry_run = true;
  if (flag->count() > 0) globals.dry_run = CLI::detail::to_flag_value(flag->results().back()) > 0;
}

std::string fault_of_switch(const std::string& value) {
  for (const char* known : {"true", "false", "t", "f", "1", "0"})
    if (value == known) return "";
  return "\"" + value + "\" is neither true nor false";
}

}  // namespace

void add_switch(CLI::App& command, const char* name, std::optional<bool>& target,
                const char* summary) {
  command.add_flag_function(
       name, [&target](std::int64_t count) { target = count > 0; }, summary)
      ->check(fault_of_switch, "");
}

CLI::Option* add_dry_run(CLI::App& command, const char* summary) {
  // Bound to a bool, so that the parser rejects a value such as kubectl's --dry-run=client.
  const auto value = std::make_shared<bool>();
  return command.add_flag("--dry-run", *value, summary)->each([value](const std::string&) {});
}

void add_kubeconfig(CLI::App& command, std::string& kubeconfig) {
  command.add_option("--kubeconfig", kubeconfig,
                     "kubeconfig of the cluster; default: $KUBECONFIG, ~/.kube/config, admin.conf");
}

void runs(CLI::App& command, Session& session, std::function<void()> run) {
  // CLI11 calls a command's callback after its subcommand's: a chosen subcommand stays chosen
  command.callback([&command, &session, run = std::move(run)] {
    if (!command.get_subcommands().empty()) return;
    session.run = run;
    session.globals.command = words_of(command);
    read_dry_run(command, session.globals);
  });
}

std::chrono::milliseconds parse_timeout(const std::string& text) {
  const auto timeout = parse_duration(text);
  if (!timeout || *timeout < std::chrono::milliseconds(1))
    throw Error("invalid duration \"" + text + "\" in --timeout", "use one such as 10s",
                Exit::usage);
  return std::chrono::duration_cast<std::chrono::milliseconds>(*timeout);
}

}  // namespace kcluster
