#include <CLI/App.hpp>
#include <memory>

#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/terminal.h"
#include "node/reach.h"
#include "phases/apply/first_file.h"

namespace kcluster {
namespace {

struct GenerateOptions {
  std::vector<std::string> targets;
  unsigned control_planes = 1;
  std::string identity_file;
  MachinesOptions login;
};

void print_generated_file(const Globals& globals, const GenerateOptions& options) {
  // A relative path in the file would start at the file, wherever the user saves that.
  const auto& key = options.identity_file;
  Driver driver(globals, options.login, false,
                machines_to_ask(options.targets, options.control_planes,
                                key.starts_with('~') ? key : absolute(key)));
  const auto text = generate_machines_file(driver.file, driver.fleet);
  driver.board.close();
  print_data(text);
}

}  // namespace

void add_generate_machines(CLI::App& config, Session& session) {
  auto& command = *config.add_subcommand(
      "generate", "print a Machines file for new machines, with their own names and addresses");
  const auto options = std::make_shared<GenerateOptions>();
  command
      .add_option("machine", options->targets, "[USER@]HOST[:PORT] for ssh; control planes first")
      ->required();
  command
      .add_option("--control-planes", options->control_planes,
                  "how many of the machines are control planes; default: 1")
      ->type_name("N");
  command
      .add_option("-i,--identity-file", options->identity_file,
                  "private key for ssh; default: from your ssh configuration or agent")
      ->type_name("FILE");
  add_login_flags(command, options->login);
  runs(command, session, [&session, options] { print_generated_file(session.globals, *options); });
}

}  // namespace kcluster
