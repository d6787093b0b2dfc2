#include "phases/reconfigure/file_readers.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "config/machines.h"
#include "diagnosis/mask.h"
#include "observe/node_files.h"

namespace kcluster {

std::vector<FileEdit> edits_for_runtime(const std::vector<FileEdit>& edits,
                                        const std::string& socket) {
  std::vector<FileEdit> found;
  std::ranges::copy_if(edits, std::back_inserter(found), [&](const FileEdit& edit) {
    return edit.before != edit.after &&
           reads_at_start(runtime_of_socket(socket), edit.path, usual_places());
  });
  return found;
}

bool kubelet_reads_edit(const std::vector<FileEdit>& edits, const Files& files) {
  if (edits.empty()) return false;
  const auto places = file_places(files);
  return std::ranges::any_of(edits, [&](const FileEdit& edit) {
    return edit.before != edit.after && reads_at_start(components::kubelet, edit.path, places);
  });
}

void restart_runtime(const std::string& socket, Ports& ports) {
  constexpr unsigned kLines = 8;
  const auto unit = runtime_unit(socket);
  ports.system.unit(unit, UnitAction::reload);
  const auto restarted = attempt([&] { ports.system.unit(unit, UnitAction::restart); });
  if (restarted) return;
  auto text = runtime_of_socket(socket) + " does not start with its new files: " + restarted.why;
  for (const auto& line : ports.system.journal(unit, kLines)) text += "\n  " + mask_text(line);
  throw Error(text, "correct the file, then run the same command again");
}

void await_runtime(const std::string& socket, const Ports& ports) {
  ports.clock.await("the runtime to respond", Seconds(30), [&]() -> std::optional<std::string> {
    const auto version = attempt([&] { return ports.cri(socket)->version(); });
    return version ? std::nullopt : std::optional(version.why);
  });
}

}  // namespace kcluster
