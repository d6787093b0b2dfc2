#include "phases/overview/metrics.h"

#include "base/attempt.h"
#include "base/error.h"
#include "kubernetes/paths.h"
#include "manifest/template.h"
#include "manifest/units.h"
#include "node/timer_unit.h"
#include "observe/reboot.h"
#include "phases/restore/table.h"
#include "phases/upgrade/drain.h"
#include "status/last_backup.h"
#include "workflow/journal.h"

namespace kcluster {
namespace {

bool has_unfinished_command(Runner& runner) {
  const auto& files = runner.observed().files;
  for (const auto command : {Journaled::init, Journaled::join})
    if (const auto journal = read_journal(files, command); journal && !journal->finished)
      return true;
  return files.look(paths::rest) || read_drained(files) || !attempt([&] {
           runner.require_finished();
           refuse_open_restore(files);
         });
}

}  // namespace

NodeUpkeep observe_upkeep(Runner& runner) {
  const auto& files = runner.observed().files;
  const auto last = [&](BackupEvent event) {
    return attempt([&] { return last_backup(files, event); }).value.value_or(std::nullopt);
  };
  return {last(BackupEvent::upload), last(BackupEvent::drill),
          attempt([&] { return has_unfinished_command(runner); }).value.value_or(false),
          needs_reboot(files, runner.observed().system)};
}

OutputKind metrics_output() {
  constexpr std::string_view kBeginning = "# HELP kcluster_";
  return {
      "a file of kcluster's metrics",
      [=](const FileBytes& bytes) { return first_bytes(bytes, kBeginning.size()) == kBeginning; },
      {0644},
      "choose another name; without --textfile, the metrics go to standard output"};
}

void install_metrics_timer(const Path& textfile, Ports& ports) {
  output_path(textfile, metrics_output(), ports.files);
  if (textfile.extension() != ".prom" || !ports.files.list(textfile.parent_path()))
    throw Error(textfile.string() + " is not a .prom file in an existing directory",
                "install prometheus-node-exporter, or name a file in its textfile directory with "
                "--textfile",
                Exit::usage);
  const std::vector<std::string> command{
      ports.system.facts().program, "status", "--output", "prometheus", "--textfile", textfile};
  install_timer({metrics_timer, metrics_service(command), fill_plain("metrics.timer", {}),
                 "schedule `kcluster status -o prometheus --textfile FILE`"},
                ports.files, ports.system, ports.tell);
  ports.report.results.push_back(timer_result(metrics_timer, "minutely", command));
}

}  // namespace kcluster
