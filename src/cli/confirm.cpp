#include "cli/confirm.h"

#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "base/error.h"
#include "base/text.h"
#include "cli/output.h"
#include "cli/terminal.h"

namespace kcluster {

void confirm(const std::string& question, const std::string& flag, const std::stop_token& stop) {
  print_text(question + " [y/N]: ");
  std::fflush(stdout);
  // signals come as a stop, which does not end a read
  for (pollfd input{STDIN_FILENO, POLLIN, 0}; ::poll(&input, 1, 100) == 0;)
    if (stop.stop_requested()) throw Interrupted();
  std::string answer;
  std::getline(std::cin, answer);
  answer = lower(trim(answer));
  if (answer != "y" && answer != "yes")
    throw Error("aborted; nothing was changed", "answer y to proceed, or use " + flag);
}

Confirm prompt_unless(bool answered, std::string flag, Runner& runner) {
  return [answered, flag = std::move(flag), &runner](const std::string& question) {
    if (!answered) confirm(question, flag, runner.stop());
  };
}

Approve plan_approval(bool yes, const Globals& globals, Runner& runner) {
  return [yes, &globals, &runner](const std::string& question) {
    if (runner.dry_run()) return false;
    auto& report = runner.ports().report;
    if (globals.output == "text") {
      print_results(report, globals.output);
      for (auto& result : report.results) result.words.clear();
      print_text("\n");
      std::fflush(stdout);
    } else if (!yes) {
      throw Error("-o " + globals.output + " leaves no room for a prompt", "add --yes or --dry-run",
                  Exit::usage);
    }
    if (!yes) confirm(question, "--yes", runner.stop());
    return true;
  };
}

}  // namespace kcluster
