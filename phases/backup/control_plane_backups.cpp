#include "phases/backup/control_plane_backups.h"

#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/s3_location.h"
#include "kubernetes/paths.h"
#include "machines/transport/remote.h"
#include "status/backup_timer.h"

namespace kcluster {

std::vector<StoredBackup> ControlPlaneBackups::list() {
  std::vector<StoredBackup> all;
  places_.clear();
  for (const auto& machine : file_.machines) {
    if (!machine.control_plane) continue;
    if (fleet_.failure(machine.name))
      fleet_.warn(machine.name, "it may have newer backups, but cannot be asked");
    else if (const auto listed = attempt([&] { list_on(machine.name, all); }); !listed)
      fleet_.warn(machine.name, "it may have newer backups, but cannot be asked: " + listed.why);
  }
  return all;
}

void ControlPlaneBackups::list_on(const std::string& machine, std::vector<StoredBackup>& all) {
  std::set<Path> directories{paths::own_backups};
  if (file_.backup) directories.insert(file_.backup->directory);
  for (const auto& directory : directories)
    for (const auto& name : fleet_.at(machine).list(directory))
      if (auto backup = parse_backup_name(name); backup && !places_.contains(name)) {
        places_[name] = {machine, directory / name};
        all.push_back(*std::move(backup));
      }
  for (const auto& directory : directories) directories_.emplace(machine, directory);
}

std::vector<std::string> ControlPlaneBackups::list_beside(const std::string& directory) {
  std::vector<std::string> names;
  for (const auto& [machine, parent] : directories_)
    for (const auto& name : fleet_.at(machine).list(parent / directory)) {
      places_[directory + "/" + name] = {machine, parent / directory / name};
      names.push_back(name);
    }
  return names;
}

std::string ControlPlaneBackups::location(const std::string& name) const {
  const auto& [machine, path] = places_.at(name);
  return machine + ":" + path;
}

void ControlPlaneBackups::download(const std::string& name, const TakeBytes& take) const {
  const auto& [machine, path] = places_.at(name);
  fleet_.at(machine).download(path, take);
}

void use_own_backups(const Files& files, std::string& location) {
  if (!location.empty()) return;
  location = backup_timer_place(files).value_or(paths::own_backups);
  if (is_s3_url(location) || !files.look(location))
    throw Error("no backup specified, and this machine has no scheduled ones on its disk",
                "specify a file, a directory or s3://BUCKET/PREFIX, or add --file with the "
                "Machines file",
                Exit::usage);
}

}  // namespace kcluster
