#include "cli/config/command.h"

#include <CLI/App.hpp>

#include "base/error.h"
#include "base/warnings.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/terminal.h"
#include "config/join.h"
#include "config/load.h"
#include "config/machines.h"
#include "config/other_tools.h"
#include "config/print.h"
#include "config/reset.h"
#include "config/upgrade.h"
#include "config/user_phase.h"
#include "node/read_configuration.h"
#include "phases/catalog/user_phase_places.h"
#include "plan/components.h"

namespace kcluster {
namespace {

struct ValidateOptions {
  std::string file, config;
  bool syntax_only = false;
};

void validate_file(const Globals& globals, const ValidateOptions& options) {
  LocalRunner runner(globals);
  const auto path = options.file + options.config;
  if (path.empty())
    throw Error("--file or --config is required", "kcluster config validate --file FILE", Exit::usage);
  const auto text = read_configuration(path, runner.ports().files);
  refuse_file_of_other_tool(text, path);
  if (has_user_phases(text, path))
    check_user_phase_places(load_user_phases(text, path));
  else if (!has_machines(text, path))
    tell_warnings(runner.ports().tell, check_configuration(text, path, ClusterIs::planned));
  else if (options.syntax_only)
    tell_warnings(runner.ports().tell, load_machines(text, path).warnings);
  else if (options.file.empty())
    validate_machines_file_offline(globals, text, path);
  else
    validate_machines_file(globals, text, path);
  print_text("ok\n");
}

struct MigrateOptions {
  std::string old_config, new_config;
};

void migrate_config(const Globals& globals, const MigrateOptions& options) {
  LocalRunner runner(globals);
  print_data(migrate_configuration(options.old_config, options.new_config, runner.ports()));
}

void print_defaults(const std::vector<std::string>& kinds) {
  const Config config = init_defaults();
  std::vector<Json> documents;
  for (const auto& kind : kinds)
    documents.push_back(kind == "KubeletConfiguration" ? complete_kubelet(config)
                                                       : complete_proxy(config));
  print_data(print_init_defaults(documents));
}

void add_validate(CLI::App& config, Session& session) {
  auto* command = config.add_subcommand(
      "validate", "check a kubeadm configuration, a Machines file or your own phases");
  auto options = std::make_shared<ValidateOptions>();
  command->add_option("-f,--file", options->file, "file to check, - for standard input");
  command
      ->add_option("--config", options->config,
                   "the same, but download nothing, and only warn of the files and passwords that "
                   "a Machines file refers to")
      ->excludes("--file");
  command->add_flag("--syntax-only", options->syntax_only,
                    "do not read the files, passwords and URLs that a Machines file refers to");
  // kubeadm's; old versions are always read here, with a warning, and there are no experimental
  // ones
  const std::string same = "has no effect";
  command->add_flag("--allow-deprecated-api", same);
  command->add_flag("--allow-experimental-api", same);
  runs(*command, session, [&session, options] { validate_file(session.globals, *options); });
}

void add_migrate(CLI::App& config, Session& session) {
  auto* command = config.add_subcommand(
      "migrate", "convert a configuration file to the current API version; comments are kept");
  auto options = std::make_shared<MigrateOptions>();
  command->add_option("--old-config", options->old_config, "file to convert, - for standard input")
      ->required();
  command->add_option("--to,--new-config", options->new_config,
                      "file to write (kubeadm's --new-config); default: standard output");
  const std::string no_effect = "has no effect: there is no experimental version";
  command->add_flag("--allow-experimental-api", no_effect);
  runs(*command, session, [&session, options] { migrate_config(session.globals, *options); });
}

void add_reset_defaults(CLI::App& print, Session& session) {
  auto* command = print.add_subcommand("reset-defaults", "print the default ResetConfiguration");
  runs(*command, session, [] { print_data(print_reset_defaults()); });
}

void add_upgrade_defaults(CLI::App& print, Session& session) {
  auto* command =
      print.add_subcommand("upgrade-defaults", "print the default UpgradeConfiguration");
  runs(*command, session, [] { print_data(print_upgrade_defaults()); });
}

void add_print(CLI::App& config, Session& session) {
  auto* print = config.add_subcommand("print", "print default configurations");
  print->require_subcommand(1);
  add_print_machines(*print, session);
  add_reset_defaults(*print, session);
  add_upgrade_defaults(*print, session);
  auto* command = print->add_subcommand("init-defaults", "print the default init configuration");
  auto kinds = std::make_shared<std::vector<std::string>>();
  command->add_option("--component-configs", *kinds, "KubeletConfiguration, KubeProxyConfiguration")
      ->delimiter(',')
      ->check(CLI::IsMember({"KubeletConfiguration", "KubeProxyConfiguration"}));
  runs(*command, session, [kinds] { print_defaults(*kinds); });
  auto* join = print->add_subcommand("join-defaults",
                                     "print a default join configuration with example values");
  runs(*join, session, [] { print_data(print_join_defaults()); });
}

}  // namespace

void add_config(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  add_generate_machines(command, session);
  add_validate(command, session);
  add_migrate(command, session);
  add_print(command, session);
  add_images(command, session);
  add_config_diff(command, session);
  add_config_revert(command, session);
  // kubeadm takes it everywhere below config, and uses it nowhere; diff has its own
  auto* unused = command.add_option("--kubeconfig")->description("has no effect, as in kubeadm");
  command.get_subcommand("diff")->excludes(unused);
  command.get_subcommand("revert")->excludes(unused);
}

}  // namespace kcluster
