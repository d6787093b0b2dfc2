#include "phases/restore/runtime_settings.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "config/machines.h"
#include "phases/reconfigure/draft.h"

namespace kcluster {
namespace {

void restart_runtime(const std::string& socket, Ports& ports) {
  ports.system.unit(runtime_unit(socket), UnitAction::reload);
  ports.system.unit(runtime_unit(socket), UnitAction::restart);
  ports.clock.await("the container runtime", std::chrono::seconds(30), [&] {
    const auto version = attempt([&] { return ports.cri(socket)->version(); });
    return version ? std::nullopt : std::optional(version.why);
  });
}

}  // namespace

void restore_machine_settings(const Replacement& plan, const NewMachine& machine, Ports& ports) {
  std::vector<FileEdit> undo;
  for (const auto& each : plan.files)
    if (is_read_at_runtime_start(each))
      undo.push_back({each.path, {}, file_state(ports.files, each.path)});
  write_restored(plan.files, RestoredFile::Group::machine, ports.files);
  for (const auto& update : plan.trust_updates)
    if (ports.system.run({update}).exit != 0)
      tell(ports.tell, {Event::Kind::warning, "",
                        fmt::format("the added CAs are restored, but `{}` has failed", update)});
  if (plan.restarted_runtime.empty()) return;
  const auto restarted = attempt([&] { restart_runtime(machine.cri_socket, ports); });
  if (restarted) return;
  write_edits(undo, ports.files);
  restart_runtime(machine.cri_socket, ports);
  tell(ports.tell, {Event::Kind::warning, "container runtime",
                    "it does not start with the archived registry settings, so it keeps its own: " +
                        restarted.why});
}

}  // namespace kcluster
