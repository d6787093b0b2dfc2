#include "phases/addons/local_path.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/text.h"
#include "kubernetes/local_path.h"
#include "kubernetes/versions.h"
#include "manifest/template.h"
#include "phases/addons/plan_step.h"
#include "phases/addons/records.h"
#include "workloads/kept_volumes.h"

namespace kcluster {
namespace {

using SeenClass = std::optional<LocalPathClass>;

/// "": as release 0.4.0 installed it, or the user.
std::string value_that_counts(const AddonSpec& spec, const AddonRecord* record,
                              const SeenClass& live) {
  if (!spec.keep_deleted_volumes.empty()) return spec.keep_deleted_volumes;
  if (record != nullptr) return record->keep_deleted_volumes;
  if (!live) return local_path::keep_default;
  return live->keep_time() || live->keep == local_path::keep_none ? live->keep : "";
}

void adapt_to_value(ListedAddon& addon, const MachinesFile& file) {
  const auto& keep = addon.spec.keep_deleted_volumes;
  for (auto& object : addon.manifests.front().objects) {
    if (object.at("kind") != "StorageClass") continue;
    object["reclaimPolicy"] = keep == local_path::keep_none ? kDelete : kRetain;
    object["metadata"]["annotations"][local_path::keep_annotation] = keep;
    object["metadata"]["annotations"]["defaultVolumeType"] = "local";  // Velero skips hostPath
  }
  const Version with_admission_policies{.major = 1, .minor = 30};
  if (Version::parse(file.version()) >= with_admission_policies)
    addon.manifests.push_back({local_path::name, "", fill_all("local-path-retain", {})});
}

void refuse_retaining_class(const SeenClass& live, const AddonRecord* record) {
  if (record != nullptr && local_path::keep_time(record->keep_deleted_volumes)) return;
  if (!live || !live->retains || !live->keep.empty()) return;
  throw Error(
      "keepDeletedVolumes cannot apply: somebody has given the StorageClass local-path the reclaim "
      "policy Retain",
      "remove the key; or, to use it for new volumes only: kubectl delete storageclass local-path",
      Exit::preflight);
}

void plan_switches(const SeenVolumes& seen, VolumePlan& plan) {
  for (const auto& each : seen.volumes)
    if (each.follows_key && each.is_bound && each.retains != plan.keeps)
      plan.switched[each.name] = each.claim;
}

/// The timer deletes them, but it is this run that tells it to.
void warn_of_shorter_time(const SeenVolumes& seen, Seconds keep, Time now, VolumePlan& plan) {
  if (seen.storage_class.keep_time() == keep) return;
  std::vector<std::string> claims;
  for (const auto& each : kept_volumes(seen, keep))
    if (each.until <= now) claims.push_back(each.volume.claim);
  if (!claims.empty())
    plan.warnings.push_back(
        "by the new keepDeletedVolumes, the deleted volumes of these claims "
        "are erased within minutes: " +
        join(claims, ", "));
}

void warn_of_what_stays(const SeenVolumes& seen, VolumePlan& plan) {
  if (!seen.storage_class.keep_time()) return;
  for (const auto& each : seen.volumes)
    if (each.is_kept())
      plan.warnings.push_back(fmt::format(
          "the deleted volume of {} no longer expires, and stays in {} on {}; while local-path "
          "runs, this erases it: {}",
          each.claim, each.path, each.node, command_to_remove(each.name)));
}

/// For a run that does not apply the add-on by its name.
VolumePlan plan_without_key(const MachinesFile& file, const AddonRecord* record,
                            const AddonChoices& choices, const Client& api, Time now) {
  const auto live = read_local_path_class(api);
  if (!live || !live->keep_time()) return {.keeps = false};
  const auto entry = std::ranges::find(file.setup.addons, local_path::name, &AddonSpec::name);
  const bool ends = entry == file.setup.addons.end()
                        ? choices.prune && !record->once
                        : !entry->is_by_name && !is_left_alone(*entry, record);
  VolumePlan plan{.keeps = !ends};
  if (ends) warn_of_what_stays(read_volumes(api, *live, now), plan);
  return plan;
}

}  // namespace

VolumePlan settle_kept_volumes(const MachinesFile& file, const AddonRecords& records,
                               const AddonChoices& choices, const Client* api, Time now,
                               std::vector<ListedAddon>& addons) {
  const auto* record = records.contains(local_path::name) ? &records.at(local_path::name) : nullptr;
  const auto addon = std::ranges::find_if(addons, [&](const ListedAddon& each) {
    return each.spec.is_by_name && each.spec.name == local_path::name &&
           !is_left_alone(each.spec, record);
  });
  if (addon == addons.end())
    return record == nullptr ? VolumePlan{.keeps = false}
                             : plan_without_key(file, record, choices, *api, now);
  const auto live = api == nullptr ? SeenClass() : read_local_path_class(*api);
  const auto& value = addon->spec.keep_deleted_volumes =
      value_that_counts(addon->spec, record, live);
  if (value.empty()) return {.keeps = false};
  refuse_retaining_class(live, record);
  adapt_to_value(*addon, file);
  const auto keep = local_path::keep_time(value);
  VolumePlan plan{.keeps = keep.has_value(),
                  .replaces_class = live && live->retains != keep.has_value()};
  if (api == nullptr) return plan;
  const auto seen = read_volumes(*api, live.value_or(LocalPathClass()), now);
  plan_switches(seen, plan);
  keep ? warn_of_shorter_time(seen, *keep, now, plan) : warn_of_what_stays(seen, plan);
  return plan;
}

void survey_kept_volumes(const MachinesFile& file, Remote& leader, const Clock& clock,
                         AddonChoices& choices, Survey& survey) {
  if (!survey.addons) return;
  std::optional<AddonCluster> cluster;
  if (survey.exists) cluster.emplace(leader, clock, Seconds(30));
  survey.volume_plan =
      settle_kept_volumes(file, cluster ? read_addon_records(*cluster) : AddonRecords(), choices,
                          cluster ? &cluster->api() : nullptr, clock.now(), *survey.addons);
  if (survey.volume_plan.replaces_class)
    choices.allowed_deletions.push_back(std::string("StorageClass/") + local_path::name);
}

}  // namespace kcluster
