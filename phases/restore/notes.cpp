#include "phases/restore/notes.h"

#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "phases/restore/table.h"
#include "workflow/journal.h"

#include <algorithm>

namespace kcluster {
namespace {

constexpr const char* kStates[] = {"open", "finished", "undoing"};  // as BegunRestore::State

// The last one says whether there was a restore at all.
constexpr const char* kNotes[] = {"built", "before", "restore"};

Path place(const std::string& name) { return Path(paths::etcd_restore) / (name + ".json"); }

void save(const std::string& name, const Json& root, Files& files) {
  files.make_dir(paths::etcd_restore, 0700);
  files.write(place(name), root.dump(2) + "\n", {0600});
}

/// Null unless it is of that restore.
Json of(const std::string& name, const std::string& id, const Files& files) {
  const auto root = parse_json(files.read(place(name)).value_or(""));
  return string_in(root, "/id") == id ? root : Json();
}

Path earlier(const std::string& name) { return place("earlier-" + name); }

void replace(const Path& to, const Path& from, Files& files) {
  if (const auto text = files.read(from))
    files.write(to, *text, {0600});
  else
    files.remove(to);
}

/// A finished restore can be undone as long as no later one has taken its place for good.
void keep_earlier(const std::string& id, Files& files) {
  const auto root = parse_json(files.read(place("restore")).value_or(""));
  if (string_in(root, "/state") != kStates[1] || string_in(root, "/spec/id") == id) return;
  for (const char* name : kNotes) replace(earlier(name), place(name), files);
}

/// Until version 0.3.0, `restore --pki` ran an init with this file, and was complete when that was.
constexpr const char* kRestoredConfiguration = "/var/lib/kcluster/etcd-restore/cluster.yaml";

bool init_completed_it(const Files& files) {
  const auto init = files.look(Path(paths::state) / "init.json");
  if (!init || !files.look(kRestoredConfiguration)) return false;
  return init->modified >= files.look(place("restore"))->modified && read_journal(files)->finished;
}

std::vector<std::string> texts(const Json& root, const char* where) {
  std::vector<std::string> made;
  for (const auto& each : list_in(root, where))
    if (each.is_string()) made.push_back(each.get<std::string>());
  return made;
}

}  // namespace

std::optional<BuiltNote> read_built(const std::string& id, const Files& files) {
  const auto root = of("built", id, files);
  const auto &revision = value_in(root, "/revision"), &hash = value_in(root, "/hashKV");
  if (!revision.is_number_integer() || !hash.is_number_unsigned()) return std::nullopt;
  BuiltNote note{
      revision.get<std::int64_t>(), hash.get<std::uint32_t>(), texts(root, "/members"), {}};
  for (const auto& [kind, count] : value_in(root, "/objects").items())
    if (count.is_number_unsigned()) note.objects[kind] = count.get<std::uint64_t>();
  for (const auto& form : texts(root, "/forms")) note.forms.insert(form);
  for (const auto& [uid, address] : value_in(root, "/podAddresses").items())
    note.pod_addresses[uid] = string_in(address, "");
  return note;
}

void write_built(const std::string& id, const BuiltNote& note, Files& files) {
  save("built",
       {{"id", id},
        {"revision", note.revision},
        {"hashKV", note.hash_kv},
        {"members", note.members},
        {"objects", note.objects},
        {"forms", note.forms},
        {"podAddresses", note.pod_addresses}},
       files);
}

void forget_built(Files& files) { files.remove(place("built")); }

std::optional<BeforeNote> read_before(const std::string& id, const Files& files) {
  const auto root = of("before", id, files);
  if (root.is_null()) return std::nullopt;
  return BeforeNote{texts(root, "/nodes"), texts(root, "/tokens"), texts(root, "/bindings")};
}

void write_before(const std::string& id, const BeforeNote& note, Files& files) {
  save("before",
       {{"id", id}, {"nodes", note.nodes}, {"tokens", note.tokens}, {"bindings", note.bindings}},
       files);
}

std::optional<NewMachineNote> read_new_machine(const std::string& id, const Files& files) {
  const auto root = of("machine", id, files);
  const auto &port = value_in(root, "/port"), &placed = value_in(root, "/groupsPlaced");
  if (!placed.is_number_unsigned()) return std::nullopt;
  return NewMachineNote{string_in(root, "/name"),
                        string_in(root, "/address"),
                        port.is_number_unsigned() ? std::optional(port.get<unsigned>()) : std::nullopt,
                        string_in(root, "/criSocket"),
                        string_in(root, "/endpoint"),
                        placed.get<unsigned>()};
}

void write_new_machine(const std::string& id, const NewMachineNote& note, Files& files) {
  save("machine",
       {{"id", id},
        {"name", note.name},
        {"address", note.address},
        {"port", note.port ? Json(*note.port) : Json()},
        {"criSocket", note.cri_socket},
        {"endpoint", note.endpoint},
        {"groupsPlaced", note.groups_placed}},
       files);
}

std::optional<BegunRestore> read_begun_restore(const Files& files) {
  const auto text = files.read(place("restore"));
  if (!text) return std::nullopt;
  const auto root = parse_json(*text);
  BegunRestore begun{parse_restore_spec(value_in(root, "/spec").dump(), place("restore").string()),
                     string_in(root, "/file")};
  const auto state = string_in(root, "/state");
  const auto* known = std::ranges::find(kStates, state);
  if (known == std::end(kStates))
    throw Error(place("restore").string() + " has the unknown state \"" + state + "\"",
                "use the kcluster that began the restore, or remove that file to give the restore up");
  begun.state = static_cast<BegunRestore::State>(known - kStates);
  const auto& onto = value_in(root, "/ontoNewMachine");
  begun.is_onto_new_machine = onto.is_null() ? files.look(kRestoredConfiguration).has_value() : onto == true;
  if (begun.state == BegunRestore::State::open && onto.is_null() && init_completed_it(files))
    begun.state = BegunRestore::State::finished;
  return begun;
}

void refuse_open_restore(const Files& files) {
  const auto begun = read_begun_restore(files);
  if (!begun || begun->state == BegunRestore::State::finished) return;
  if (begun->is_onto_new_machine)
    throw Error("a restore of " + begun->file + " onto this machine was started and is not complete",
                "to complete it, run the same command again: kcluster etcd restore " + begun->file +
                    " --pki; to give it up: kcluster reset",
                Exit::usage);
  if (begun->file.empty() || member_names(begun->spec.members).size() > 1)
    throw Error(
        "a restore of several members was started on this node and is not complete",
        "continue with `kcluster etcd restore build` or `start`; to go back, add --undo to `build`",
        Exit::usage);
  require_no_undo(*begun);
  throw Error("a restore of " + begun->file + " was started and is not complete",
              "to complete it: kcluster etcd restore " + begun->file +
                  "; to undo it: kcluster etcd restore --undo",
              Exit::usage);
}

void refuse_while_restoring(const Files& files) {
  const auto is_stopped = [&](const std::string& pod) {
    return files.look(Path(paths::aside) / (pod + ".yaml")).has_value();
  };
  if (std::ranges::any_of(kControlPlanePods, is_stopped)) refuse_open_restore(files);
}

void require_no_undo(const BegunRestore& begun) {
  if (begun.state != BegunRestore::State::undoing) return;
  throw Error("the restore of " + begun.file + " is being undone",
              "to complete that: kcluster etcd restore --undo --discard-writes", Exit::usage);
}

void write_begun_restore(const BegunRestore& begun, Files& files) {
  keep_earlier(begun.spec.id, files);
  save("restore",
       {{"spec", to_json(begun.spec)},
        {"file", begun.file},
        {"ontoNewMachine", begun.is_onto_new_machine},
        {"state", kStates[static_cast<std::size_t>(begun.state)]}},
       files);
}

void forget_restore(Files& files) {
  for (const char* name : kNotes) replace(place(name), earlier(name), files);
  for (const char* name : kNotes) files.remove(earlier(name));
}

}  // namespace kcluster
