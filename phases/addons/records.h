#pragma once
#include <string>

#include "phases/addons/cluster.h"
#include "plan/machines/addons.h"

/// An add-on's record is a Secret in kube-system, because it has the digests of Secrets.
namespace kcluster {

/// Throws Error for one that is damaged.
AddonRecords read_addon_records(AddonCluster& cluster);
void save_addon_record(const std::string& name, const AddonRecord& record, Client& api);
void remove_addon_record(const std::string& name, Client& api);

/// Notes where the add-on's release is from now on. The one that it leaves behind is remembered,
/// unless it existed before the add-on.
void move_release(const AddonSpec& spec, AddonRecord& record);

/// The identities of its objects.
std::vector<Json> recorded_objects(const AddonRecord& record);

}  // namespace kcluster
