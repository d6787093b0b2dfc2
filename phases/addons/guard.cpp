#include "phases/addons/guard.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

struct GuardedKind {
  const char *api_version, *kind, *short_name, *noun, *collection;
};
constexpr GuardedKind kGuardedKinds[] = {
    {"v1", "PersistentVolumeClaim", "pvc", "volume claim", "/api/v1/persistentvolumeclaims"},
    {"v1", "PersistentVolume", "pv", "volume", "/api/v1/persistentvolumes"},
    {"v1", "Namespace", "ns", "namespace", "/api/v1/namespaces"},
    {"apiextensions.k8s.io/v1", "CustomResourceDefinition", "crd", "CRD",
     "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"}};

const GuardedKind* guarded_kind(const Json& object) {
  const auto* found = std::ranges::find_if(kGuardedKinds, [&](const GuardedKind& each) {
    return string_in(object, "/kind") == each.kind && !is_custom_resource(object);
  });
  return found == std::end(kGuardedKinds) ? nullptr : found;
}

/// "NAMESPACE/NAME", or "NAME"
std::string qualified_name(const Json& object) {
  const auto title = object_title(object);
  return title.substr(title.find(' ') + 1);
}

Json named_object(const char* api_version, const char* kind, const std::string& name) {
  return {{"apiVersion", api_version}, {"kind", kind}, {"metadata", {{"name", name}}}};
}

/// A pod's own claim is ephemeral, and meant to go with it.
bool belongs_to_a_pod(const Json& live) {
  const auto& owners = list_in(live, "/metadata/ownerReferences");
  return std::any_of(owners.begin(), owners.end(), [](const Json& owner) {
    return string_in(owner, "/kind") == "Pod" && value_in(owner, "/controller") == true;
  });
}

}  // namespace

std::string DeletionVerdict::text() const {
  return flags.empty() ? objection : objection + "; to allow the deletion, add " + flags;
}

DeletionVerdict DeletionGuard::judge(const Json& live, Purpose purpose, bool existed) {
  read_rules();
  const auto key = cluster_.key_of(live);
  if (purpose == Purpose::removal && listed_.contains(key)) return {"the file still lists it"};
  if (const auto* kind = guarded_kind(live); !is_named(live)) {
    const auto flag = allow_delete_flag(live);
    if (kind) return {fmt::format("a {} is protected", kind->noun), flag};
    if (purpose != Purpose::hook && (existed || kept_.contains(key)))
      return {"it existed before the add-on, or is marked to be kept", flag};
  }
  find_dependents();
  DeletionVerdict verdict;
  std::vector<std::string> blocking, flags;
  add_volume_of(live, verdict.dependents);
  for (const auto& each : (*dependents_)[key]) {
    if (is_named(each.identity)) {
      verdict.dependents.push_back(
          {ObjectChange::Kind::remove, each.identity, "goes with " + object_title(live)});
      add_volume_of(each.identity, verdict.dependents);
      continue;
    }
    blocking.push_back(each.what);
    flags.push_back(allow_delete_flag(each.identity));
  }
  for (auto& each : verdict.dependents) each.implied = true;
  if (blocking.empty()) return verdict;
  return {few_names(blocking) + " would be deleted with it", join(flags, " "), true};
}

bool DeletionGuard::is_named(const Json& object) {
  const auto* guarded = guarded_kind(object);
  bool named = false;
  for (const auto& word : plan_.choices.allowed_deletions) {
    const auto slash = word.find('/');
    const auto kind = lower(word.substr(0, slash));
    if ((kind != lower(string_in(object, "/kind")) && !(guarded && kind == guarded->short_name)) ||
        word.substr(slash + 1) != qualified_name(object))
      continue;
    used_names_.insert(word);
    named = true;
  }
  return named;
}

std::vector<std::string> DeletionGuard::unused_names() const {
  auto names = plan_.choices.allowed_deletions;
  std::erase_if(names, [this](const std::string& name) { return used_names_.contains(name); });
  return names;
}

void DeletionGuard::read_rules() {
  if (std::exchange(has_rules_, true)) return;
  for (const auto& each : plan_.listed) listed_.insert(cluster_.key_of(each.identity));
  for (const auto& entry : records_)
    for (const auto& each : entry.second.objects)
      if (each.kept) kept_.insert(cluster_.key_of(each.identity));
}

/// Owner references only point upwards, so the search starts from all that is guarded.
void DeletionGuard::find_dependents() {
  if (dependents_) return;
  dependents_.emplace();
  for (const auto& kind : kGuardedKinds)
    for (auto live : cluster_.list_metadata(kind.collection)) {
      live.update({{"apiVersion", kind.api_version}, {"kind", kind.kind}});
      if (!belongs_to_a_pod(live))
        add_to_ancestors(live, {object_identity(live),
                                fmt::format("the {} {}", kind.noun, qualified_name(live))});
    }
  std::map<std::string, Json> others;
  const auto add = [&](const Json& identity) {
    if (!is_guarded_kind(identity)) others.emplace(cluster_.key_of(identity), identity);
  };
  for (const auto& each : plan_.listed) add(each.identity);
  for (const auto& entry : records_)
    for (const auto& each : entry.second.objects)
      if (each.kept) add(each.identity);
  std::vector<Json> identities;
  for (const auto& entry : others) identities.push_back(entry.second);
  for (const auto& live : cluster_.read_all(identities))
    if (!live.is_null()) add_to_ancestors(live, {object_identity(live), object_title(live)});
}

void DeletionGuard::add_to_ancestors(const Json& live, const Guarded& guarded) {
  std::set<std::string> seen{cluster_.key_of(live)};
  for (auto pending = parents_of(live); !pending.empty();) {
    const auto parent = std::move(pending.back());
    pending.pop_back();
    const auto key = cluster_.key_of(parent);
    if (!seen.insert(key).second) continue;
    (*dependents_)[key].push_back(guarded);
    if (!owners_.contains(key)) owners_[key] = cluster_.read(parent);
    std::ranges::move(parents_of(owners_[key]), std::back_inserter(pending));
  }
}

/// Its owners, its namespace and its CRD.
std::vector<Json> DeletionGuard::parents_of(const Json& live) {
  std::vector<Json> parents;
  const auto space = string_in(live, "/metadata/namespace");
  for (auto owner : list_in(live, "/metadata/ownerReferences")) {
    owner["metadata"] = {{"name", string_in(owner, "/name")}, {"namespace", space}};
    parents.push_back(object_identity(owner));
  }
  if (!space.empty()) parents.push_back(named_object("v1", "Namespace", space));
  if (const auto path = is_custom_resource(live) ? cluster_.locate(live) : std::nullopt) {
    const auto steps = split(*path, '/');
    parents.push_back(named_object("apiextensions.k8s.io/v1", "CustomResourceDefinition",
                                   steps[steps.size() - 2] + "." + api_group(live)));
  }
  return parents;
}

/// Whoever names a claim means its data, so its volume needs no second word.
void DeletionGuard::add_volume_of(const Json& claim, std::vector<ObjectChange>& dependents) {
  if (string_in(claim, "/kind") != "PersistentVolumeClaim") return;
  const auto name = string_in(cluster_.read(claim), "/spec/volumeName");
  const auto volume =
      name.empty() ? Json() : cluster_.read(named_object("v1", "PersistentVolume", name));
  if (string_in(volume, "/spec/persistentVolumeReclaimPolicy") != "Delete") return;
  is_named(volume);
  dependents.push_back({ObjectChange::Kind::remove, object_identity(volume),
                        "goes with " + object_title(claim) + ", by its reclaim policy"});
}

bool is_guarded_kind(const Json& object) { return guarded_kind(object) != nullptr; }

std::string allow_delete_flag(const Json& object) {
  return "--allow-delete " + shell_word(string_in(object, "/kind") + "/" + qualified_name(object));
}

}  // namespace kcluster
