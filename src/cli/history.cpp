#include <fmt/format.h>

#include "base/error.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "report/history.h"
#include "workflow/history.h"

namespace kcluster {
namespace {

Result history_result(const std::vector<HistoryEntry>& entries) {
  Json list = Json::array();
  for (const auto& entry : entries) {
    auto document = history_document(entry);
    for (const auto* internal : {"pid", "invalidates"}) document.erase(internal);
    list.push_back(document);
  }
  return {"history", list, history_text(list)};
}

/// Says what the next changing command would be refused with.
Result unfinished_result(Runner& runner) {
  try {
    runner.require_finished();
    return {"unfinished", nullptr, ""};
  } catch (const Error& error) {
    return {"unfinished",
            {{"message", error.what()}, {"remedy", error.remedy}},
            fmt::format("{}\n  try: {}\n", error.what(), error.remedy)};
  }
}

}  // namespace

void add_history(CLI::App& command, Session& session) {
  add_output(command, session.globals);
  const auto machines = add_machines_file(command);
  runs(command, session, [&session, machines] {
    if (!machines->file.empty()) return history_of_machines(session.globals, *machines);
    LocalRunner runner(session.globals);
    auto& ports = runner.ports();
    ports.report.results = {history_result(read_history(ports.files)), unfinished_result(runner)};
    print_results(ports.report, session.globals.output);
  });
}

}  // namespace kcluster
