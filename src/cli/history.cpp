#include <fmt/format.h>

#include "base/error.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "host/rfc3339.h"
#include "report/columns.h"
#include "report/printable.h"
#include "workflow/history.h"

namespace kcluster {
namespace {

Result history_result(const std::vector<HistoryEntry>& entries) {
  Json list = Json::array();
  Rows rows{{"STARTED", "TOOK", "COMMAND", "STATE", "PHASE"}};
  for (const auto& entry : entries) {
    list.push_back({{"command", entry.command},
                    {"started", rfc3339(entry.started)},
                    {"ended", entry.ended ? Json(rfc3339(*entry.ended)) : Json()},
                    {"state", state_name(entry.state)},
                    {"phase", entry.phase}});
    const auto took = std::chrono::floor<Seconds>(entry.ended.value_or(Time()) - entry.started);
    const bool ended_early = entry.state != HistoryEntry::State::succeeded;
    rows.push_back({rfc3339(entry.started), entry.ended ? fmt::format("{} s", took.count()) : "-",
                    entry.command, std::string(state_name(entry.state)),
                    or_dash(ended_early ? entry.phase : "")});
  }
  return {"history", list,
          entries.empty() ? "no command is recorded on this node\n" : printable(columns(rows))};
}

/// Says what the next changing command would be refused with.
Result unfinished_result(Runner& runner) {
  try {
    runner.require_finished();
    return {"unfinished", nullptr, ""};
  } catch (const Error& error) {
    return {"unfinished",
            {{"message", error.what()}, {"remedy", error.remedy}},
            printable(fmt::format("{}\n  try: {}\n", error.what(), error.remedy))};
  }
}

}  // namespace

void add_history(CLI::App& command, Session& session) {
  add_output(command, session.globals);
  runs(command, session, [&session] {
    LocalRunner runner(session.globals);
    auto& ports = runner.ports();
    ports.report.results = {history_result(read_history(ports.files)), unfinished_result(runner)};
    print_results(ports.report, session.globals.output);
  });
}

}  // namespace kcluster
