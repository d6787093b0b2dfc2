#pragma once
#include <vector>

#include "config/machines.h"
#include "kube/client.h"
#include "machines/transport/remote.h"
#include "plan/machines/survey.h"

/// The key `keepDeletedVolumes` of the add-on local-path.
namespace kcluster {

/// Gives the add-on's entry the value that counts, and its objects what that asks for. Without the
/// key, an installed add-on stays as it is, and a new one gets the default. `api` is null if there
/// is no cluster yet. Throws Error (exit preflight) if the key would take over a user's class that
/// retains its volumes.
VolumePlan settle_kept_volumes(const MachinesFile& file, const AddonRecords& records,
                               const AddonChoices& choices, const Client* api, Time now,
                               std::vector<ListedAddon>& addons);

/// That, for Survey::addons and Survey::volume_plan. The key allows the replacement of the class.
void survey_kept_volumes(const MachinesFile& file, Remote& leader, const Clock& clock,
                         AddonChoices& choices, Survey& survey);

}  // namespace kcluster
