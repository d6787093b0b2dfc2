#include "phases/backup/own_backups.h"

#include <fmt/format.h>

#include <algorithm>

#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "node/cluster_objects.h"
#include "phases/backup/plan/fleet.h"
#include "plan/backup_timer_argument.h"

namespace kcluster {
namespace {

/// The run that created the cluster has ended before it could write the record.
bool awaits_first_timer(const SeenMachine& machine) {
  return machine.spec.control_plane && machine.facts && machine.facts->owes_backup &&
         !has_backup_timer(machine);
}

bool has_timer_without_changes(const SeenMachine& machine) {
  return machine.spec.control_plane && has_backup_timer(machine) &&
         !keeps_changes(machine.facts->backup_timer.service);
}

}  // namespace

void record_own_backups(Client& api) {
  api.create_or_keep(
      config_map(names::kube_system, kOwnBackupsRecord, {{"directory", paths::own_backups}}));
}

void forget_own_backups(Client& api) { api.remove(system_config_map(kOwnBackupsRecord)); }

bool has_own_backups_record(const Client& api) {
  return api.get(system_config_map(kOwnBackupsRecord)).has_value();
}

void choose_default_backups(const Survey& survey, MachinesFile& file) {
  const bool has_default = !survey.exists || survey.has_own_backups ||
                           std::ranges::any_of(survey.machines, awaits_first_timer);
  if (has_default && file.enables_backups != false) {
    if (!file.backup) file.backup.emplace().is_implied = true;
    if (!file.backup->names_directory) file.backup->directory = paths::own_backups;
  }
  if (file.backup && !file.backup->changes)
    file.backup->changes = std::ranges::none_of(survey.machines, has_timer_without_changes);
}

std::string advice_on_single_copy(const MachinesFile& file, const Survey& survey) {
  const auto& leader = survey.machine(survey.leader);
  if (!leader.backup_due || !uses_own_backups(file) || survey.control_planes().size() > 1)
    return {};
  return fmt::format(
      "the backups are only on the disk of {}; to keep a copy on this computer: {}\n",
      survey.leader, file.command("etcd backup"));
}

}  // namespace kcluster
