#include "machines/write_file_set.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "machines/containerd_config.h"
#include "observe/surroundings.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/managed_files.h"

namespace kcluster {
namespace {

/// Exists from the first write until the runtime has proved to work with the files.
std::string unfinished_mark(const FileSet& set) { return file_list_path(set.name) + ".unfinished"; }

std::vector<FileEdit> plan_edits(const FileSet& set, const Ports& ports, const Tell& sink) {
  auto edits = plan_managed_files(set, read_only(ports), sink);
  if (set.name == kRegistriesSet && runtime_of_socket(set.cri_socket) == "containerd")
    if (auto edit = plan_containerd_config(set, read_only(ports)))
      edits.insert(edits.begin(), std::move(*edit));
  return edits;
}

bool is_read_at_runtime_start(const FileEdit& edit) {
  return edit.before != edit.after &&
         (edit.path == paths::proxy_environment || edit.path.ends_with(".conf") ||
          edit.path.ends_with("/config.toml"));
}

bool restarts_runtime(const FileSet& set, const std::vector<FileEdit>& edits, const Ports& ports) {
  const auto unit = runtime_unit(set.cri_socket);
  return !unit.empty() && ports.system.unit_file_state(unit) &&
         (ports.files.look(unfinished_mark(set)) ||
          std::ranges::any_of(edits, is_read_at_runtime_start));
}

/// Containers keep running meanwhile.
void restart_runtime(const FileSet& set, Ports& ports) {
  const auto unit = runtime_unit(set.cri_socket);
  ports.system.unit(unit, UnitAction::reload);
  ports.system.unit(unit, UnitAction::restart);
}

/// Also replaces a connection that an earlier restart has broken.
void await_runtime(const FileSet& set, const Ports& ports) {
  ports.clock.await("the runtime to respond", Seconds(30), [&]() -> std::optional<std::string> {
    const auto version = attempt([&] { return ports.cri(set.cri_socket)->version(); });
    return version ? std::nullopt : std::optional(version.why);
  });
}

std::vector<FileEdit> undoing(std::vector<FileEdit> edits) {
  std::ranges::reverse(edits);
  for (auto& edit : edits) std::swap(edit.before, edit.after);
  return edits;
}

bool changes_kubelet(const std::vector<FileEdit>& edits, const Files& files) {
  const auto text = files.read(paths::kubelet_config);
  if (!text) return false;
  const auto running = one_mapping(*text, paths::kubelet_config).value_or(Json::object());
  auto wanted = running;
  wanted.merge_patch(read_kubelet_overrides(files));
  return wanted != running ||
         std::ranges::count(edits, paths::kubelet_overrides, &FileEdit::path) > 0;
}

}  // namespace

bool has_file_set(const std::string& name, const Files& files) {
  return files.look(file_list_path(name)) || files.look(unfinished_mark({name}));
}

Json preview_file_set(const FileSet& set, const Ports& ports) {
  const auto edits = plan_edits(set, ports, {});
  std::vector<std::string> changed, removed, restarts;
  for (const auto& edit : edits) {
    if (edit.path == file_list_path(set.name)) continue;
    changed.push_back(edit.path);
    if (edit.after.kind == FileState::Kind::absent) removed.push_back(edit.path);
  }
  if (restarts_runtime(set, edits, ports)) restarts.push_back(runtime_of_socket(set.cri_socket));
  if (set.name == kFilesSet) {
    for (const auto* component : kControlPlanePods)
      if (reads_changed_file(component, edits, ports.files)) restarts.emplace_back(component);
    if (changes_kubelet(edits, ports.files)) restarts.emplace_back("kubelet");
  }
  return {{"due", !edits.empty() || !restarts.empty() || ports.files.look(unfinished_mark(set))},
          {"paths", changed},
          {"removed", removed},
          {"restarts", restarts}};
}

void write_file_set(const FileSet& set, Ports& ports) {
  const auto edits = plan_edits(set, ports, ports.tell);
  const bool restart = restarts_runtime(set, edits, ports);
  const bool resumed = ports.files.look(unfinished_mark(set)).has_value();
  ports.files.write(unfinished_mark(set), "", {0600});
  try {
    write_edits(edits, ports.files);
    if (restart) restart_runtime(set, ports);
    // The proxy comes before the set-up, when a containerd from Docker has CRI switched off.
    if (set.name == kRegistriesSet) await_runtime(set, ports);
    for (const auto& image : set.test_images) ports.cri(set.cri_socket)->pull(image);
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    write_edits(undoing(edits), ports.files);
    if (restart) restart_runtime(set, ports);
    if (!resumed) ports.files.remove(unfinished_mark(set));
    throw Error(std::string(error.what()) + "; the change was rolled back", error.remedy);
  }
  ports.files.remove(unfinished_mark(set));
}

}  // namespace kcluster
