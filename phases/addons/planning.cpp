#include "phases/addons/planning.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "kube/rollout.h"
#include "phases/addons/records.h"

namespace kcluster {

void Upcoming::note(const Json& object, const std::string& key) {
  objects = true;
  keys.insert(key);
  if (string_in(object, "/kind") == "CustomResourceDefinition")
    kinds.insert(string_in(object, "/spec/group") + "/" + string_in(object, "/spec/names/kind"));
  else if (has_rollout(object) || is_custom_resource(object))
    workloads = true;
}

bool Upcoming::defines_kind_of(const Json& object) const {
  return kinds.contains(api_group(object) + "/" + string_in(object, "/kind"));
}

Planning::Planning(AddonCluster& cluster_, AddonPlan plan_)
    : cluster(cluster_),
      records(read_addon_records(cluster)),
      plan(std::move(plan_)),
      guard(plan, records, cluster) {
  for (const auto& [name, record] : records)
    for (const auto& each : record.objects) recorded_[cluster.key_of(each.identity)][name] = each;
}

const AddonRecord* Planning::record_of(const std::string& addon) const {
  return records.contains(addon) ? &records.at(addon) : nullptr;
}

const std::map<std::string, AddonObject>& Planning::recorded(const std::string& key) const {
  static const std::map<std::string, AddonObject> none;
  return recorded_.contains(key) ? recorded_.at(key) : none;
}

const std::vector<std::string>& Planning::listers(const std::string& key) {
  if (listers_.empty())
    for (const auto& each : plan.listed)
      if (!each.addon.empty()) listers_[cluster.key_of(each.identity)].push_back(each.addon);
  return listers_[key];
}

void Planning::refuse(const std::string& addon, const std::string& what, const std::string& remedy,
                      const std::string& origin) {
  faults_ += fmt::format("\n  {}{}: {}\n    try: {}", addon,
                         origin.empty() ? "" : " (" + origin + ")", what, remedy);
}

void Planning::require_no_faults() const {
  if (!faults_.empty()) throw Error("the add-ons cannot be applied" + faults_, "", Exit::preflight);
}

void keep_to_the_plan(const AddonChange& shown, AddonChange& fresh, AddonCluster& cluster) {
  std::map<std::string, bool> deletes;
  for (const auto& each : shown.objects) deletes[cluster.key_of(each.object)] |= each.deletes();
  std::erase_if(fresh.objects, [&](const ObjectChange& each) {
    const auto planned = deletes.find(cluster.key_of(each.object));
    if (each.deletes() && (planned == deletes.end() || !planned->second))
      throw Error(fmt::format("the add-on {} would now {} {}, which the plan did not show",
                              shown.name, change_verb(each.kind), object_title(each.object)),
                  "run the same command again, and read its plan");
    return planned == deletes.end() && !fresh.runs_helm;
  });
}

}  // namespace kcluster
