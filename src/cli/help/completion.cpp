#include "cli/help/completion.h"

#include <CLI/App.hpp>

#include "cli/app.h"
#include "cli/session.h"
#include "cli/terminal.h"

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

}  // namespace

void add_completion(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& shell : kShells) {
    auto* made = command.add_subcommand(shell.name, shell.summary);
    runs(*made, session, [script = shell.script] {
      auto top = whole_program();
      std::erase_if(top.commands, [](const Outline& each) { return each.group.empty(); });
      print_text(script(top));
    });
  }
}

}  // namespace kcluster
