#pragma once
#include "kube/client.h"
#include "plan/machines/survey.h"

/// The backups in paths::own_backups, which a cluster that `apply` has created takes without being
/// asked. A ConfigMap says so, because its later control planes need them too, also after a
/// restore.
namespace kcluster {

inline constexpr const char* kOwnBackupsRecord = "kcluster-backups";

void record_own_backups(Client& api);
void forget_own_backups(Client& api);
bool has_own_backups_record(const Client& api);

/// Fills in what the file leaves open, by Survey::has_own_backups. It may be repeated.
void choose_default_backups(const Survey& survey, MachinesFile& file);

/// For the end of a run that has scheduled the backups of a single control plane; else "".
std::string advice_on_single_copy(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
