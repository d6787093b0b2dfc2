#include "status/saved_changes.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

Path saved_changes_note() { return Path(paths::state) / "last-changes.json"; }

}  // namespace

void note_saved_changes(const SavedChanges& note, Files& files) {
  const Json fields{{"place", note.place},
                    {"time", note.reached ? rfc3339(*note.reached) : ""},
                    {"lineage", note.lineage},
                    {"keys", note.keys},
                    {"attempts", note.attempts},
                    {"attempted", rfc3339(note.attempted)},
                    {"postponed", rfc3339(note.postponed)}};
  files.make_dir(paths::state, 0700);
  files.write(saved_changes_note(), fields.dump(2) + "\n", {0600});
}

void forget_saved_changes(Files& files) {
  if (files.look(saved_changes_note())) files.remove(saved_changes_note());
}

std::optional<SavedChanges> saved_changes(const Files& files) {
  const auto text = attempt([&] { return files.read(saved_changes_note()).value_or(""); });
  const auto fields = parse_json(text.value.value_or(""));
  if (!fields.is_object()) return std::nullopt;
  const auto time_at = [&](const char* pointer) { return parse_time(string_in(fields, pointer)); };
  const auto& attempts = value_in(fields, "/attempts");
  return SavedChanges{string_in(fields, "/place"),
                      time_at("/time"),
                      string_in(fields, "/lineage"),
                      string_in(fields, "/keys"),
                      attempts.is_number_unsigned() ? attempts.get<int>() : 0,
                      time_at("/attempted").value_or(Time()),
                      time_at("/postponed").value_or(Time())};
}

}  // namespace kcluster
