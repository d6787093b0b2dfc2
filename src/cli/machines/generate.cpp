#include <CLI/App.hpp>
#include <array>
#include <memory>

#include "base/attempt.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/terminal.h"
#include "config/other_tools.h"
#include "kubernetes/pod_networks.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "phases/apply/first_file.h"

namespace kcluster {
namespace {

struct GenerateOptions {
  std::vector<std::string> targets;
  unsigned control_planes = 1;
  std::string identity_file;
  FirstChoices choices;
  MachinesOptions login;
};

/// Manifests are left to the file, where their paths start at the file.
void check_pod_network(const std::string& word) {
  if (word.empty()) return;
  const auto choice = parse_pod_network(std::array{word}, {});
  if (choice.kind == PodNetworkChoice::Kind::manifest && choice.named.empty())
    throw Error("invalid --pod-network \"" + word + "\"",
                "use vxlan, bridge, calico, flannel or none; list manifests in the generated file",
                Exit::usage);
}

void refuse_files_of_other_tools(const Globals& globals, const std::vector<std::string>& targets) {
  LocalRunner runner(globals);
  const auto& files = runner.observed().files;
  for (const auto& target : targets)
    if (const auto stat = attempt([&] { return files.look(files.resolved(absolute(target))); });
        stat && *stat && (*stat)->kind == Stat::Kind::file)
      refuse_file_of_other_tool(
          attempt([&] { return read_configuration(target, files); }).value.value_or(""), target);
}

void print_generated_file(const Globals& globals, const GenerateOptions& options) {
  for (const auto& word : options.choices.addons)
    if (const auto name = word.substr(0, word.find('='));
        named_addon(name) == nullptr || (name == "metallb") == (name == word))
      throw Error("invalid --addon \"" + word + "\"",
                  "use metrics-server, local-path, or metallb=192.168.1.240-192.168.1.250",
                  Exit::usage);
  check_pod_network(options.choices.pod_network);
  refuse_files_of_other_tools(globals, options.targets);
  // A relative path in the file would start at the file, wherever the user saves that.
  const auto& key = options.identity_file;
  Driver driver(globals, options.login, false,
                machines_to_ask(options.targets, options.control_planes,
                                key.starts_with('~') ? key : absolute(key)));
  const auto text = generate_machines_file(driver.file, options.choices, driver.fleet,
                                           driver.runner.observed().clock);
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
  command
      .add_option("--runtime", options->choices.runtime,
                  "containerd or cri-o; default: cri-o if all machines have it, else containerd")
      ->type_name("NAME")
      ->check(CLI::IsMember({"containerd", "cri-o"}));
  command
      .add_option("--pod-network", options->choices.pod_network,
                  "vxlan, bridge, calico, flannel or none; default: bridge if the network is seen "
                  "to pass the packets of pods, else vxlan")
      ->type_name("NAME");
  command
      .add_option(
          "--addon", options->choices.addons,
          "metrics-server, local-path, or metallb=FIRST-LAST with free addresses; repeatable")
      ->type_name("NAME")
      ->allow_extra_args(false);
  add_login_flags(command, options->login);
  runs(command, session, [&session, options] { print_generated_file(session.globals, *options); });
}

}  // namespace kcluster
