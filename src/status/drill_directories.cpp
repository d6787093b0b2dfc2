#include "status/drill_directories.h"

#include <algorithm>
#include <string>

#include "base/attempt.h"
#include "base/text.h"
#include "kubernetes/paths.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

/// $0 is the directory, and $1 its link. A lock file that is gone or replaced means that the owner
/// has cleaned up. The pause lets the owner's programs die, and the next drill may take over in it.
constexpr const char* kSweeper = R"(trap '' HUP INT TERM; cd /; exec >/dev/null 2>&1 9<"$0/lock"
is_ours() { [ "$0/lock" -ef /proc/self/fd/9 ]; }
flock 9 && is_ours && flock -u 9 && sleep 1 && flock -n 9 && is_ours || exit 0
find "$0" -xdev -mindepth 1 ! -path "$0/lock" -delete && rm -f "$1" "$0/lock"; rmdir "$0")";

std::vector<std::string> names_below(const Path& directory, const Files& files) {
  return files.list(directory).value_or(std::vector<std::string>());
}

bool is_abandoned_drill(const Path& directory, const Files& files, const System& system) {
  const auto stat = files.look(directory);
  if (!stat || stat->kind != Stat::Kind::folder || stat->uid != system.facts().uid) return false;
  const auto names = names_below(directory, files);
  const auto locks = std::ranges::count(names, kDrillLock);
  if (std::ssize(names) == locks) return false;
  if (locks == 0) return true;
  // Given a path, flock would create the file again.
  return system.ask({"sh", "-c", R"(flock -ns 0 <"$0")", directory / kDrillLock}).exit == 0;
}

}  // namespace

Path drill_link(const Path& directory) {
  const auto digest = hex(sha256(directory.string()).substr(0, 4));
  return Path(paths::state) / (std::string(kDrillDirectory) + "-" + digest);
}

void start_drill_sweeper(const Path& directory, const Files& files, System& system) {
  const std::vector<std::string> sweeper{
      "setsid", "--fork", "sh", "-c", kSweeper, directory, drill_link(directory)};
  if (system.facts().uid == 0 && files.look("/run/systemd/system")) {
    std::vector<std::string> in_scope{"systemd-run", "--scope", "--quiet", "--collect",
                                      "--description=Remove the data of a kcluster drill"};
    in_scope.insert(in_scope.end(), sweeper.begin(), sweeper.end());
    if (system.run(in_scope).exit == 0) return;
  }
  // Other users and machines without a working systemd get no scope.
  if (const auto started = system.run(sweeper); started.exit != 0)
    throw Error("cannot start the process that removes the copy's data after a kill: " +
                    std::string(trim(started.err)),
                "install util-linux, which contains setsid");
}

void empty_drill_directory(const Path& directory, Files& files) {
  for (const auto& name : names_below(directory, files))
    if (name != kDrillLock) files.remove_tree(directory / name);
}

/// The lock goes last, so that no other drill begins among the remains.
void remove_drill_directory(const Path& directory, Files& files) {
  empty_drill_directory(directory, files);
  attempt([&] {  // only root can look into paths::state
    if (files.link_target(drill_link(directory))) files.remove(drill_link(directory));
  });
  files.remove(directory / kDrillLock);
  attempt([&] { files.remove(directory); });  // the next drill may have its lock there by now
}

std::vector<Path> abandoned_drill_directories(const Files& files, const System& system) {
  std::vector<Path> found;
  const auto names = attempt([&] { return names_below(paths::state, files); });
  for (const auto& name : names.value.value_or(std::vector<std::string>())) {
    if (!name.starts_with(kDrillDirectory)) continue;
    attempt([&] {
      const auto entry = Path(paths::state) / name;
      const auto directory =
          name == kDrillDirectory ? entry : files.link_target(entry).value_or("");
      if (directory.filename() == kDrillDirectory && is_abandoned_drill(directory, files, system))
        found.push_back(directory);
    });
  }
  return found;
}

void remove_abandoned_drill_directories(Files& files, System& system) {
  for (const auto& directory : abandoned_drill_directories(files, system))
    attempt([&] {
      if (const auto lock = system.lock(directory / kDrillLock))
        remove_drill_directory(directory, files);
    });
}

}  // namespace kcluster
