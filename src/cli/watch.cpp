#include "cli/watch.h"

#include <fmt/format.h>
#include <unistd.h>

#include "base/error.h"
#include "cli/output.h"
#include "host/pause.h"
#include "node/preflight.h"

namespace kcluster {

void watch_report(const std::function<Report()>& look, const std::string& output,
                  const std::stop_token& stop) {
  const char* between = output == "yaml"                              ? "---\n"
                        : output == "text" && ::isatty(STDOUT_FILENO) ? "\033[H\033[J"
                                                                      : "\n";
  try {
    do {
      const auto report = look();
      fmt::print("{}", between);
      print_results(report, output);
    } while (std::fflush(stdout) == 0 && pause_for(Seconds(2), stop));
  } catch (const Interrupted&) {
    return;  // the usual way to end
  }
}

}  // namespace kcluster
