#include "machines/addons.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"
#include "kube/rollout.h"
#include "kubernetes/names.h"
#include "machines/helm.h"
#include "machines/inputs.h"
#include "phases/network/address_check.h"
#include "phases/network/pod_network.h"
#include "phases/network/read_manifests.h"
#include "pki/digest.h"
#include "plan/cluster.h"

namespace kcluster {
namespace {

constexpr const char* kAddonLabel = "kcluster.dev/addon";
constexpr const char* kSystemSecrets = "/api/v1/namespaces/kube-system/secrets";

std::string record_name(const std::string& addon) { return "kcluster-addon-" + addon; }

void save_record(const std::string& name, const AddonRecord& record, Client& api) {
  auto object = secret_object(names::kube_system, record_name(name), "record",
                              record_document(record).dump());
  object["metadata"]["labels"][kAddonLabel] = name;
  api.create_or_update(object);
}

/// As kubectl takes a directory: its manifests in the order of their names, without subdirectories.
std::vector<ManifestSource> expanded(const ManifestSource& source, const Files& files) {
  const auto stat = source.is_url() ? std::nullopt : files.look(files.resolved(source.location));
  if (!stat || stat->kind != Stat::Kind::folder) return {source};
  std::vector<ManifestSource> sources;
  for (const auto& name : files.list(source.location).value_or(std::vector<std::string>{})) {
    if (name == "kustomization.yaml" || name == "Chart.yaml")
      throw Error(source.location + " is not a directory of plain manifests: it has a " + name,
                  "name a chart under `chart`; of a kustomization, name the output of `kubectl "
                  "kustomize`",
                  Exit::usage);
    if (!name.starts_with('.') &&
        (name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json")))
      sources.push_back({Path(source.location) / name, ""});
  }
  if (sources.empty() || !source.sha256.empty())
    throw Error(source.location + (sources.empty() ? " has no .yaml, .yml or .json file"
                                                   : " is a directory, which has no checksum"),
                "name the manifests themselves", Exit::usage);
  return sources;
}

void add_tree(const Path& path, const Ports& here, Sha256& digest, int depth = 0) {
  constexpr int kDeepest = 32;  // links may form a loop
  const auto stat = here.files.look(here.files.resolved(path));
  if (!stat || stat->kind != Stat::Kind::folder)
    return digest.add(sha256(read_input(path, "chart", here)));
  for (const auto& name : here.files.list(path).value_or(std::vector<std::string>{})) {
    if (name.starts_with('.') || depth == kDeepest) continue;
    digest.add(sha256(name));
    add_tree(path / name, here, digest, depth + 1);
  }
}

std::string chart_digest(const AddonSpec& spec, const Ports& here) {
  Sha256 digest;
  if (spec.has_local_chart()) add_tree(spec.chart, here, digest);
  for (const auto& path : spec.values_files)
    digest.add(sha256(read_input(path, "values file", here)));
  digest.add(spec.values.dump());
  return hex(digest.finish());
}

/// nullopt: the cluster does not serve its kind.
std::optional<std::string> path_in_cluster(const Json& object, const Client& api) {
  if (!api.knows(string_in(object, "/apiVersion"), string_in(object, "/kind"))) return std::nullopt;
  return api.path_of(object);
}

bool exists(const Json& object, const Client& api) {
  const auto path = path_in_cluster(object, api);
  return path && api.get(*path);
}

/// Also where only one of them names the default namespace, or one that its kind does not have.
bool is_same_in_cluster(const Json& one, Json other, const Client& api) {
  if (string_in(one, "/metadata/name") != string_in(other, "/metadata/name")) return false;
  auto moved = other;
  moved["metadata"]["namespace"] = string_in(one, "/metadata/namespace");
  other["apiVersion"] = string_in(one, "/apiVersion");
  return is_same_object(one, moved) && path_in_cluster(one, api) == path_in_cluster(other, api);
}

void remove_helm_revisions(const std::string& name, const std::string& space,
                           const std::string& selector, Client& api) {
  const auto secrets = "/api/v1/namespaces/" + space + "/secrets";
  for (const auto& revision : api.list(
           secrets + "?labelSelector=" + percent_encoded("owner=helm,name=" + name + selector)))
    api.remove(secrets + "/" + string_in(revision, "/metadata/name"));
}

/// The volume claim that the garbage collector would delete with an object, by that object's UID. A
/// pod's own claims are ephemeral, and meant to go with it.
std::map<std::string, std::string> claims_by_owner(const Client& api) {
  std::map<std::string, std::string> claims;
  for (const auto& claim : api.list("/api/v1/persistentvolumeclaims")) {
    const auto space = string_in(claim, "/metadata/namespace");
    for (auto owners = list_in(claim, "/metadata/ownerReferences"); !owners.empty();) {
      Json owner = owners.back();
      owners.erase(owners.size() - 1);
      const auto title = space + "/" + string_in(claim, "/metadata/name");
      if (string_in(owner, "/kind") == "Pod" ||
          !claims.try_emplace(string_in(owner, "/uid"), title).second)
        continue;
      owner["metadata"] = {{"name", string_in(owner, "/name")}, {"namespace", space}};
      const auto path = path_in_cluster(owner, api);
      const auto found = path ? api.get(*path).value_or(Json()) : Json();
      for (const auto& next : list_in(found, "/metadata/ownerReferences")) owners.push_back(next);
    }
  }
  return claims;
}

/// Returns why it is kept instead.
std::optional<std::string> remove_unless_it_owns_a_claim(
    const Json& object, const std::map<std::string, std::string>& claims, Client& api) {
  const auto path = path_in_cluster(object, api);
  if (!path) return std::nullopt;
  const auto stored = claims.empty() ? std::nullopt : api.get(*path);
  const auto claim = stored ? claims.find(string_in(*stored, "/metadata/uid")) : claims.end();
  if (claim == claims.end()) {
    api.remove(*path + "?propagationPolicy=Background");
    return std::nullopt;
  }
  return fmt::format(
      "{} {} was not removed, because the volume claim {} would be deleted with it; if its data is "
      "no longer needed, delete it with kubectl",
      string_in(object, "/kind"), string_in(object, "/metadata/name"), claim->second);
}

/// The record is saved before each change, so that an interrupted run forgets no object.
class AddonRun {
 public:
  AddonRun(const ListedAddon& addon, Remote& leader, Ports& here)
      : spec_(addon.spec),
        limit_(std::chrono::duration_cast<Millis>(spec_.timeout)),
        leader_(leader),
        here_(here),
        api_(leader.api(), {&here.clock, limit_}),
        records_(read_addon_records(api_)),
        record_(records_[spec_.name]) {}

  void run(const ListedAddon& addon, const MachinesFile& file, const std::string& node) {
    record_.once = spec_.once;
    record_.pod_network = spec_.pod_network;
    if (spec_.once && !record_.digest.empty()) return save();
    const auto objects = spec_.chart.empty() ? apply_manifests(addon) : install_chart(file);
    await_rollout(objects);
    if (spec_.pod_network) await_network(addon, file.config, node);
    record_.digest = addon_digest(addon);
    record_.version = spec_.version;
    save();
  }

 private:
  void save() { save_record(spec_.name, record_, api_); }

  /// Whether it was there before any add-on made it.
  bool is_foreign(const Json& object) const {
    for (const auto& entry : records_)
      for (const auto& known : entry.second.objects)
        if (is_same_in_cluster(known.identity, object, api_)) return known.kept;
    return exists(object, api_);
  }

  void note_objects(const std::vector<Json>& objects) {
    std::vector<AddonObject> noted;
    for (const auto& object : objects) {
      noted.push_back(addon_object(object));
      noted.back().kept |= spec_.chart.empty() && is_foreign(object);
    }
    for (auto old : record_.objects) {
      const auto is_old = [&](const Json& each) {
        return is_same_in_cluster(old.identity, each, api_);
      };
      old.dropped = true;
      if (std::ranges::none_of(objects, is_old) && exists(old.identity, api_)) noted.push_back(old);
    }
    record_.objects = noted;
    record_.digest.clear();
    save();
  }

  std::vector<Json> apply_manifests(const ListedAddon& addon) {
    auto objects = addon_objects(addon);
    note_objects(objects);
    if (!spec_.namespace_.empty())
      api_.create_or_keep({{"apiVersion", "v1"},
                           {"kind", "Namespace"},
                           {"metadata", {{"name", spec_.namespace_}}}});
    apply_objects({{spec_.name, "", objects}}, spec_.timeout, api_, here_.clock, {});
    return objects;
  }

  std::vector<Json> install_chart(const MachinesFile& file) {
    // A helm that was killed leaves its revision pending, which blocks every later one.
    if (record_.digest.empty() && record_.release_namespace == spec_.namespace_)
      remove_helm_revisions(spec_.name, spec_.namespace_,
                            ",status in (pending-install,pending-upgrade)", api_);
    Helm helm(file, here_);
    helm.log_in(leader_);
    record_.digest.clear();
    record_.release_namespace = spec_.namespace_;
    save();
    try {
      helm.install(spec_);
    } catch (const Error&) {
      attempt([&] { return note_objects(helm.objects(spec_)), true; });  // it may have made some
      throw;
    }
    auto objects = helm.objects(spec_);
    note_objects(objects);
    return objects;
  }

  void await_rollout(std::vector<Json> objects) {
    std::erase_if(objects, [](const Json& object) { return !has_rollout(object); });
    const auto missing = [&]() -> std::optional<std::string> {
      for (; !objects.empty(); objects.pop_back())
        if (auto reason = unfinished_rollout(objects.back(), api_)) return reason;
      return std::nullopt;
    };
    try {
      here_.clock.await("the add-on " + spec_.name + " to be ready", limit_, missing);
    } catch (Error& error) {
      if (error.remedy.empty())
        error.remedy =
            "nothing was uninstalled; check it with kubectl describe, then correct the "
            "add-on or raise its timeout, and run apply again";
      throw;
    }
  }

  void await_network(const ListedAddon& addon, Config config, const std::string& node) {
    config.init.node.name = node;
    auto plan =
        plan_pod_network(config, {{PodNetworkChoice::Kind::manifest, {}}, addon.manifests}, "");
    plan.limit = spec_.timeout;
    await_pod_address(plan, api_, here_.clock);
  }

  const AddonSpec& spec_;
  Millis limit_;
  Remote& leader_;
  Ports& here_;
  Client api_;
  AddonRecords records_;  ///< as they were before
  AddonRecord record_;
};

}  // namespace

std::vector<ListedAddon> read_addons(const MachinesFile& file, const Ports& here) {
  std::vector<ListedAddon> addons;
  for (const auto& spec : file.setup.addons) {
    PodNetworkChoice sources;
    for (const auto& source : spec.manifests)
      std::ranges::copy(expanded(source, here.files), std::back_inserter(sources.sources));
    addons.push_back({spec, read_pod_network(sources, with_file_proxy(file, here)).manifests,
                      spec.chart.empty() ? "" : chart_digest(spec, here)});
  }
  return addons;
}

AddonRecords read_addon_records(const Client& api) {
  AddonRecords records;
  for (const auto& object :
       api.list(fmt::format("{}?labelSelector={}", kSystemSecrets, percent_encoded(kAddonLabel)))) {
    const auto name = string_in(object, "/metadata/labels/kcluster.dev~1addon");
    const auto record = attempt([&] {
      return parse_record(Json::parse(unbase64(string_in(object, "/data/record")).value()));
    });
    if (!record)
      throw Error("the record of the add-on " + name + " is damaged, or from a newer kcluster",
                  "use the kcluster that wrote it, or: kubectl -n kube-system delete secret " +
                      string_in(object, "/metadata/name"));
    records[name] = *record;
  }
  return records;
}

void apply_addon(const ListedAddon& addon, const MachinesFile& file, const std::string& leader_name,
                 Remote& leader, Ports& here) {
  AddonRun(addon, leader, here).run(addon, file, leader_name);
}

std::vector<std::string> prune_addon(const std::string& name, const MachinesFile& file,
                                     const std::vector<NetworkManifest>& others, Client& api) {
  auto records = read_addon_records(api);
  auto record = records[name];
  records.erase(name);
  std::vector<Json> in_use;
  for (const auto& manifest : others)
    std::ranges::copy(manifest.objects, std::back_inserter(in_use));
  for (const auto& entry : records)
    for (const auto& object : entry.second.objects)
      if (!object.dropped) in_use.push_back(object.identity);
  const bool listed = std::ranges::count(file.setup.addons, name, &AddonSpec::name) > 0;
  const auto claims = claims_by_owner(api);
  std::vector<std::string> kept;
  for (auto object = record.objects.rbegin(); object != record.objects.rend(); ++object) {
    const auto is_it = [&](const Json& each) {
      return is_same_in_cluster(object->identity, each, api);
    };
    if ((listed && !object->dropped) || !may_prune(*object) || std::ranges::any_of(in_use, is_it))
      continue;
    if (const auto why = remove_unless_it_owns_a_claim(object->identity, claims, api))
      kept.push_back(*why);
  }
  std::erase_if(record.objects, [](const AddonObject& object) { return object.dropped; });
  if (listed) {
    save_record(name, record, api);
    return kept;
  }
  // Not by `helm uninstall`, which would delete a chart's CRDs, namespaces and claims.
  if (!record.release_namespace.empty())
    remove_helm_revisions(name, record.release_namespace, "", api);
  api.remove(fmt::format("{}/{}", kSystemSecrets, record_name(name)));
  return kept;
}

}  // namespace kcluster
