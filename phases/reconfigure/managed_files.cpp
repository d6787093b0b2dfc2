#include "phases/reconfigure/managed_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "phases/reconfigure/draft.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr int kListVersion = 1;

/// By path: the "sha256" of what was written, the "original" that it replaced, and what it has
/// "inherited" from that, if anything.
Json read_list(const std::string& path, const Files& files) {
  const auto text = files.read(path);
  if (!text) return Json::object();
  const auto root = parse_json(*text);
  if (value_in(root, "/version") == kListVersion && value_in(root, "/files").is_object())
    return root["files"];
  throw Error(path + " is damaged, or from a newer kcluster",
              "use the kcluster that wrote it, or remove it; the files in it then stay for good");
}

/// `database` is "passwd" or "group".
unsigned id_of(const std::string& name, const char* database, const System& system) {
  const bool is_number = name.find_first_not_of("0123456789") == std::string::npos;
  const auto entry =
      split(is_number ? "::" + name : system.ask({"getent", database, name}).out, ':');
  const auto id = name.empty() ? Json(0U) : parse_json(entry.size() > 2 ? entry[2] : "");
  if (id.is_number_unsigned()) return id.get<unsigned>();
  throw Error(fmt::format("there is no {} \"{}\" to own a file",
                          std::string_view(database) == "group" ? "group" : "user", name),
              "create it on the machine, or use its number");
}

FileState wanted_state(const ManagedFile& file, const ReadPorts& ports) {
  if (const auto stat = ports.files.look(file.path);
      stat && (stat->kind == Stat::Kind::folder || stat->kind == Stat::Kind::other))
    throw Error(file.path + " exists, and is not a regular file", "use the path of a file");
  auto owner = split(file.owner, ':');
  owner.resize(2);
  return {FileState::Kind::file, file.content, file.mode, id_of(owner[0], "passwd", ports.system),
          id_of(owner[1], "group", ports.system)};
}

/// The "mode" and "gid" of the file that is about to be replaced, or of a link's target. Null if
/// that has another owner, who could have put it there in order to read what comes.
Json inheritance_from(const std::string& path, unsigned uid, const Files& files) {
  const auto stat = files.look(files.resolved(path));
  if (!stat || stat->kind != Stat::Kind::file || stat->uid != uid) return nullptr;
  return {{"mode", stat->mode & 0777U}, {"gid", stat->gid}};
}

/// Binary content cannot be examined, so it counts unless it is a program. The C library's own
/// files never count: every process reads them, and their harmless lines have words such as
/// "passwd".
bool may_be_secret(const ManagedFile& file, unsigned mode) {
  constexpr unsigned kExecutable = 0100;
  constexpr std::string_view kReadByAll[] = {"/etc/group",     "/etc/hosts",
                                             "/etc/localtime", "/etc/nsswitch.conf",
                                             "/etc/passwd",    "/etc/resolv.conf"};
  if (std::ranges::count(kReadByAll, file.path) > 0) return false;
  const auto& content = file.content->reveal();
  if (content.find('\0') != std::string::npos) return (mode & kExecutable) == 0;
  return trim(mask_text(content)) != trim(content);
}

/// A secret does not become readable because the file before it was.
void inherit_mode(const Json& inherited, const ManagedFile& file, FileEdit& edit,
                  const Tell& sink) {
  constexpr unsigned kOfOwner = 0700;
  const unsigned mode = inherited.at("mode");
  const bool is_shared = (mode & ~kOfOwner) != 0;
  if (!is_shared || !may_be_secret(file, mode)) {
    edit.after.mode = mode;
    if (file.owner.find(':') == std::string::npos) edit.after.gid = inherited.at("gid");
    return;
  }
  edit.after.mode = mode & kOfOwner;
  if (edit.before.mode != edit.after.mode)
    tell(sink,
         {Event::Kind::warning, file.path,
          fmt::format("it gets the mode {:04o} instead of {:04o}, because it seems to contain "
                      "a secret; to choose yourself, set `mode`",
                      edit.after.mode, mode)});
}

void add_edit(FileEdit edit, std::vector<FileEdit>& edits) {
  const auto& [path, before, after] = edit;
  if (before != after ||
      std::tie(before.mode, before.uid, before.gid) != std::tie(after.mode, after.uid, after.gid))
    edits.push_back(std::move(edit));
}

FileState list_state(const Json& entries) {
  if (entries.empty()) return {};
  const Json root{{"version", kListVersion}, {"files", entries}};
  return {FileState::Kind::file, std::make_shared<const Secret>(root.dump(2) + "\n"), 0600};
}

/// /lib/x and /usr/lib/x are one file.
const Json* entry_for(const std::string& path, const Json& list, const Files& files) {
  const Path wanted(path);
  for (const auto& entry : list.items())
    if (const Path other(entry.key());
        other.filename() == wanted.filename() &&
        files.resolved(other.parent_path()) == files.resolved(wanted.parent_path()))
      return &entry.value();
  return nullptr;
}

void plan_release_of_file(const std::string& path, const Json& entry, const Files& files,
                          const Tell& sink, std::vector<FileEdit>& edits) {
  auto present = file_state(files, path);
  const auto original = parse_state(value_in(entry, "/original"));
  const bool edited = present.kind != FileState::Kind::absent && present != original &&
                      hex(sha256(present.content->reveal())) != string_in(entry, "/sha256");
  if (edited && original.kind == FileState::Kind::absent)
    return tell(sink, {Event::Kind::warning, path, "not removed: it was edited on the machine"});
  if (edited) {
    const auto copy = edited_copy_path(path);
    add_edit({copy, file_state(files, copy), {present.kind, present.content, 0600}}, edits);
    tell(sink,
         {Event::Kind::warning, path, "it was edited on the machine; that is saved as " + copy});
  }
  add_edit({path, std::move(present), original}, edits);
}

}  // namespace

std::string file_list_path(const std::string& set) {
  return fmt::format("{}/managed/{}.json", paths::machine_setup, set);
}

FileSet read_file_set(const std::string& path, const Files& files) {
  auto set = attempt([&] {
    return parse_file_set(require_json(required(files.read(path), "no such file"), "the file"));
  });
  if (set) return std::move(*set.value);
  throw Error(path + " is not a set of files from kcluster apply", "run kcluster apply again",
              Exit::usage);
}

std::string edited_copy_path(const std::string& path) {
  return fmt::format("{}/managed/edited{}", paths::machine_setup, path);
}

bool is_in_file_list(const std::string& path, const std::string& set, const Files& files) {
  return entry_for(path, read_list(file_list_path(set), files), files) != nullptr;
}

std::vector<FileEdit> plan_managed_files(const FileSet& set, const ReadPorts& ports,
                                         const Tell& sink) {
  const auto& files = ports.files;
  const auto list_path = file_list_path(set.name);
  const auto listed = read_list(list_path, files);
  Json of_others = Json::object(), entries = Json::object();
  for (const auto* other : kFileSets)
    if (other != set.name) of_others.update(read_list(file_list_path(other), files));
  std::vector<FileEdit> edits, writes;
  for (const auto& file : set.files) {
    if (entry_for(file.path, entries, files))
      throw Error(file.path + " is listed twice: a link leads another listed path to it",
                  "list it once", Exit::usage);
    FileEdit write{file.path, file_state(files, file.path), wanted_state(file, ports)};
    const auto* known = entry_for(file.path, listed, files);
    if (!known) known = entry_for(file.path, of_others, files);
    entries[file.path] = {
        {"sha256", hex(sha256(file.content->reveal()))},
        {"original", known ? value_in(*known, "/original") : state_document(write.before)}};
    const auto inherited = known ? value_in(*known, "/inherited")
                                 : inheritance_from(file.path, write.after.uid, files);
    if (file.inherits_mode && !inherited.is_null()) {
      entries[file.path]["inherited"] = inherited;
      inherit_mode(inherited, file, write, sink);
    }
    add_edit(std::move(write), writes);
  }
  for (const auto& entry : listed.items())
    if (!entry_for(entry.key(), entries, files) && !entry_for(entry.key(), of_others, files))
      plan_release_of_file(entry.key(), entry.value(), files, sink, edits);
  add_edit({list_path, file_state(files, list_path), list_state(entries)}, edits);
  std::ranges::move(writes, std::back_inserter(edits));
  return edits;
}

void refuse_removal_of_named_files(const std::vector<FileEdit>& edits, const Files& draft) {
  for (const auto& edit : edits) {
    if (edit.after.kind != FileState::Kind::absent) continue;
    for (const auto* component : kControlPlanePods)
      for (const auto& named : named_files(component, draft))
        if (named.path == edit.path)
          throw Error(fmt::format("{} has left `files`, but {} still reads it for --{}", edit.path,
                                  component, named.flag),
                      "remove that flag too, or keep the file; nothing was changed", Exit::usage);
  }
}

}  // namespace kcluster
