#include "status/last_backup.h"

#include "base/error.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

Path note_of(BackupEvent event) {
  if (event == BackupEvent::backup) return paths::last_backup;
  return Path(paths::state) /
         (event == BackupEvent::upload ? "last-upload.json" : "last-drill.json");
}

}  // namespace

void note_backup(const LastBackup& backup, Files& files, BackupEvent event) {
  const Json note{
      {"time", rfc3339(backup.taken)}, {"file", backup.file}, {"revision", backup.revision}};
  files.make_dir(paths::state, 0700);
  files.write(note_of(event), note.dump(2) + "\n", {0600});
}

std::optional<LastBackup> last_backup(const Files& files, BackupEvent event) {
  const auto text = files.read(note_of(event));
  if (!text) return std::nullopt;
  const auto note = parse_json(*text);
  const auto taken = parse_time(string_in(note, "/time"));
  const auto& revision = value_in(note, "/revision");
  if (!taken || !revision.is_number_integer())
    throw Error(note_of(event).string() + " is not a valid backup record",
                "remove it; the next backup creates it again");
  return LastBackup{*taken, string_in(note, "/file"), revision.get<std::int64_t>()};
}

}  // namespace kcluster
