#include "phases/setup/write_file_set.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/error.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "observe/surroundings.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/file_readers.h"
#include "phases/reconfigure/managed_files.h"
#include "phases/setup/containerd_config.h"
#include "phases/setup/kernel_settings.h"
#include "report/diff.h"

namespace kcluster {
namespace {

/// Exists from the first write until the runtime has proved to work with the files.
std::string unfinished_mark(const FileSet& set) { return file_list_path(set.name) + ".unfinished"; }

std::vector<FileEdit> plan_edits(const FileSet& set, const Ports& ports, const Tell& sink) {
  auto edits = plan_managed_files(set, read_only(ports), sink);
  if (set.name == kRegistriesSet && runtime_of_socket(set.cri_socket) == "containerd" &&
      !is_in_file_list(kContainerdConfig, kFilesSet, ports.files))
    if (auto edit = plan_containerd_config(set, read_only(ports)))
      edits.insert(edits.begin(), std::move(*edit));
  return edits;
}

bool restarts_runtime(const FileSet& set, const std::vector<FileEdit>& edits, const Ports& ports) {
  const auto unit = runtime_unit(set.cri_socket);
  // containerd's configuration is edited behind its link, if it is one.
  const std::string configuration = ports.files.resolved(kContainerdConfig);
  const bool reads_one =
      !edits_for_runtime(edits, set.cri_socket).empty() ||
      (set.name == kRegistriesSet && std::ranges::count(edits, configuration, &FileEdit::path) > 0);
  return !unit.empty() && ports.system.unit_file_state(unit) &&
         (ports.files.look(unfinished_mark(set)) || reads_one);
}

std::vector<FileEdit> undoing(std::vector<FileEdit> edits) {
  std::ranges::reverse(edits);
  for (auto& edit : edits) std::swap(edit.before, edit.after);
  return edits;
}

bool changes_kubelet(const std::vector<FileEdit>& edits, const Files& files) {
  const auto text = files.read(kubelet_config_file(files));
  if (!text) return false;
  const auto running = one_mapping(*text, paths::kubelet_config).value_or(Json::object());
  auto wanted = running;
  wanted.merge_patch(read_kubelet_overrides(files));
  return wanted != running || kubelet_reads_edit(edits, files) ||
         std::ranges::count(edits, paths::kubelet_overrides, &FileEdit::path) > 0;
}

/// What the plan has to say besides "update".
std::string note_on(const FileEdit& edit, const FileSet& set) {
  const auto& [path, before, after] = edit;
  std::vector<std::string> notes;
  if (after.kind == FileState::Kind::absent) return {};
  if (set.name == kFilesSet && std::ranges::count(set.files, path, &ManagedFile::path) == 0)
    return "its original comes back";
  if (before.kind == FileState::Kind::link) notes.emplace_back("a file replaces the link");
  if (before.kind != FileState::Kind::file) return join(notes, ", ");
  if (before.mode != after.mode)
    notes.push_back(fmt::format("mode {:04o} to {:04o}", before.mode, after.mode));
  if (before.uid != after.uid || before.gid != after.gid)
    notes.push_back(
        fmt::format("owner {}:{} to {}:{}", before.uid, before.gid, after.uid, after.gid));
  return join(notes, ", ");
}

std::string diff_of(const FileEdit& edit) {
  constexpr std::size_t kLargest = 256U << 10, kContextLines = 3;
  constexpr unsigned kReadableByAll = 04;
  if (edit.before == edit.after) return {};
  for (const auto* state : {&edit.before, &edit.after}) {
    const auto& text = state->content->reveal();
    if (state->kind == FileState::Kind::file && (state->mode & kReadableByAll) == 0)
      return "(masked, because the file is private)\n";
    if (text.size() > kLargest || text.find('\0') != std::string::npos)
      return "(not shown, because the file is large or binary)\n";
  }
  return unified_diff({edit.path + " (machine)", edit.before.content->reveal()},
                      {edit.path + " (file)", edit.after.content->reveal()}, kContextLines);
}

}  // namespace

bool has_file_set(const std::string& name, const Files& files) {
  return files.look(file_list_path(name)) || files.look(unfinished_mark({name}));
}

FileSetPreview preview_file_set(const FileSet& set, const Ports& ports) {
  FileSetPreview preview;
  const auto edits = plan_edits(set, ports, [&](const Event& event) {
    preview.warnings.push_back(event.subject + ": " + event.text);
  });
  for (const auto& edit : edits) {
    if (edit.path == file_list_path(set.name) || edit.path.starts_with(edited_copy_path("/")))
      continue;
    preview.paths.push_back(edit.path);
    preview.diffs[edit.path] = diff_of(edit);
    if (auto note = note_on(edit, set); !note.empty()) preview.notes[edit.path] = std::move(note);
    if (edit.after.kind == FileState::Kind::absent) preview.removed.push_back(edit.path);
  }
  auto& restarts = preview.restarts;
  if (restarts_runtime(set, edits, ports)) restarts.push_back(runtime_of_socket(set.cri_socket));
  if (set.name == kFilesSet) {
    for (const auto* component : kControlPlanePods)
      if (reads_changed_file(component, edits, ports.files)) restarts.emplace_back(component);
    if (changes_kubelet(edits, ports.files)) restarts.emplace_back("kubelet");
  }
  preview.settings = due_kernel_settings(set, ports);
  preview.due = !edits.empty() || !restarts.empty() || !preview.settings.empty() ||
                ports.files.look(unfinished_mark(set));
  return preview;
}

void write_file_set(const FileSet& set, Ports& ports) {
  const auto edits = plan_edits(set, ports, ports.tell);
  const bool restart = restarts_runtime(set, edits, ports);
  const bool resumed = ports.files.look(unfinished_mark(set)).has_value();
  ports.files.write(unfinished_mark(set), "", {0600});
  try {
    write_edits(edits, ports.files);
    apply_kernel_settings(set, ports);
    if (restart) restart_runtime(set.cri_socket, ports);
    // The proxy comes before the set-up, when a containerd from Docker has CRI switched off.
    if (set.name == kRegistriesSet || (set.name == kFilesSet && restart))
      await_runtime(set.cri_socket, ports);
    for (const auto& image : set.test_images) ports.cri(set.cri_socket)->pull(image);
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    write_edits(undoing(edits), ports.files);
    if (restart) restart_runtime(set.cri_socket, ports);
    if (!resumed) ports.files.remove(unfinished_mark(set));
    throw Error(std::string(error.what()) + "; the change was rolled back", error.remedy);
  }
  ports.files.remove(unfinished_mark(set));
}

}  // namespace kcluster
