#include "cli/help/completion.h"

#include <CLI/App.hpp>

#include "cli/app.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "config/machines.h"
#include "host/real_files.h"
#include "node/read_configuration.h"

namespace kcluster {
namespace {

struct Shell {
  const char* name;
  const char* summary;
  std::string (*script)(const Outline& top);
};

constexpr Shell kShells[] = {
    {"bash", "print the script for `source <(kcluster completion bash)`", bash_completion},
    {"zsh", "print the script for `source <(kcluster completion zsh)`", zsh_completion},
    {"fish", "print the script for `kcluster completion fish | source`", fish_completion},
};

void print_machine_names(const std::string& path) {
  if (path.empty() || path == "-") return;
  for (const auto& machine : load_machines(read_configuration(path, RealFiles("/")), path).machines)
    print_text(machine.name + "\n");
}

}  // namespace

void add_completion(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& shell : kShells) {
    auto* made = command.add_subcommand(shell.name, shell.summary);
    const auto* file = made->add_option("--machines-of")->group("");  // the scripts call this
    runs(*made, session, [script = shell.script, file] {
      if (file->count() > 0) return print_machine_names(file->as<std::string>());
      auto top = whole_program();
      std::erase_if(top.commands, [](const Outline& each) { return each.group.empty(); });
      print_text(script(top));
    });
  }
}

}  // namespace kcluster
