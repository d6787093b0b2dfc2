#pragma once
#include <functional>
#include <memory>
#include <string>

#include "cli/etcd/seal_source.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "phases/backup/drill_backup.h"
#include "phases/etcd/objects/source.h"
#include "phases/etcd/undelete/plan.h"

/// How `etcd objects` and `etcd undelete` reach a control plane: this machine, or one of a file.
namespace kcluster {

struct ObjectsOptions {
  DrillOptions copy;
  ObjectSelection selection;
  std::shared_ptr<SealOptions> seal;
  std::shared_ptr<MachinesOptions> machines;
  bool only_changed = false, shows_secrets = false, yes = false;
  UndeleteChoices choices;
  std::string timeout = "5m";

  /// For a command with a file, which runs this one on a control plane and downloads the result.
  std::string saved_as;
  bool saves_history = false;
  std::int64_t etcd_revision = 0;  ///< read etcd's own history, not a backup
};

struct ObjectsAccess {
  ObjectReaders readers;
  std::function<std::shared_ptr<Http>()> cluster;
  std::function<void()> end_progress;  ///< before anything is printed
  LocalRunner& runner;
};

void with_objects_access(const Globals& globals, const ObjectsOptions& options,
                         const std::function<void(const ObjectsAccess&)>& use);

/// What ObjectsOptions::saved_as asks for.
void save_for_driver(const ObjectsOptions& options, const ObjectsAccess& access);

}  // namespace kcluster
