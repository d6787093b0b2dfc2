#include "phases/etcd/backup_objects.h"

#include <algorithm>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "phases/backup/copy/stored_kinds.h"
#include "pki/digest.h"
#include "report/columns.h"

namespace kcluster {
namespace {

bool is_named(const StoredKind& kind, const std::string& word) {
  return std::ranges::count(kind.names, lower(word.substr(0, word.find('/')))) > 0;
}

/// Marks a row. It is null for an object that a controller makes, which is never compared.
constexpr const char* kDeclaredDigest = "kcluster.dev/declaredDigest";

bool is_of_calico(const Json& object) {
  const auto version = string_in(object, "/apiVersion");
  return version.starts_with("crd.projectcalico.org/") || version.starts_with("projectcalico.org/");
}

Json declared_digest(const Json& object) {
  if (object.contains(kDeclaredDigest)) return object[kDeclaredDigest];
  return is_made_by_controller(object) ? Json() : Json(hex(sha256(declared_part(object).dump())));
}

Json row_of(const Json& object) {
  Json row{{"apiVersion", object.at("apiVersion")},
           {"kind", object.at("kind")},
           {kDeclaredDigest, declared_digest(object)}};
  for (const auto* key : {"name", "namespace", "creationTimestamp"})
    if (object["metadata"].contains(key)) row["metadata"][key] = object["metadata"][key];
  return row;
}

class Selector {
 public:
  Selector(const ObjectSelection& selection, const Client& copy)
      : selection_(selection), copy_(copy), kinds_(stored_kinds(copy)) {}

  std::vector<Json> select() && {
    const auto& space = selection_.space;
    if (!space.empty() && !copy_.get("/api/v1/namespaces/" + percent_encoded(space)))
      throw Error("the backup has no namespace " + space,
                  "list them with `kcluster etcd objects BACKUP namespaces`; if it was deleted "
                  "before this backup, name an older one from `kcluster etcd backups`",
                  Exit::usage);
    for (const auto& word : selection_.words) add_named(word);
    if (selection_.words.empty()) add_all_kinds();
    if (selection_.with_dependencies) add_dependencies();
    return std::move(objects_);
  }

 private:
  static bool is_namespaced(const StoredKind& kind) {
    return kind.resource.scope == Resource::Scope::namespaced;
  }

  void keep(Json object) {
    if (!uids_.insert(string_in(object, "/metadata/uid")).second) return;
    objects_.push_back(selection_.only_rows ? row_of(object) : std::move(object));
  }

  void add_all_kinds() {
    const auto& space = selection_.space;
    Error error("the backup's copy cannot read all kinds of objects");
    std::vector<std::string> readable;  // the kinds that have objects
    for (const auto& kind : kinds_) {
      if (kind.title() == "events" || (!space.empty() && !is_namespaced(kind))) continue;
      const auto before = objects_.size();
      const auto failure =
          try_each_object(kind, space, copy_, [&](Json object) { keep(std::move(object)); });
      if (failure)
        error.findings.push_back({Finding::Weight::error, kind.title(), "", failure->message, ""});
      else if (objects_.size() > before)
        readable.push_back(kind.title());
    }
    if (error.findings.empty()) return;
    if (!readable.empty())
      error.remedy =
          "to go on without them, add the other types to the command: " + join(readable, " ");
    throw error;
  }

  /// Returns whether there is one.
  bool add(const StoredKind& kind, const std::string& space, const std::string& name) {
    bool is_found = false;
    for_each_object(kind, is_namespaced(kind) ? space : "", copy_, [&](Json object) {
      if (!name.empty() && string_in(object, "/metadata/name") != name) return;
      is_found = true;
      keep(std::move(object));
    });
    return is_found;
  }

  void add_named(const std::string& word) {
    const auto kind =
        std::ranges::find_if(kinds_, [&](auto& each) { return is_named(each, word); });
    if (kind == kinds_.end())
      throw Error("the backup has no type for \"" + word + "\"",
                  "name objects as kubectl does, such as configmaps or deployment/web; for a whole "
                  "namespace, use --namespace",
                  Exit::usage);
    const auto slash = word.find('/');
    const auto name = slash == std::string::npos ? "" : word.substr(slash + 1);
    const auto& space = selection_.space;
    if (selection_.with_dependencies && space.empty() && is_namespaced(*kind))
      throw Error(word + " is in a namespace", "name that with --namespace", Exit::usage);
    if (!add(*kind, space, name) && !name.empty())
      throw Error("the backup has no " + word + (space.empty() ? "" : " in " + space),
                  "list what it has with `kcluster etcd objects BACKUP " + kind->title() + "`",
                  Exit::usage);
  }

  /// Names of objects, each after the title of its kind.
  using Needed = std::set<std::pair<std::string, std::string>>;

  void add_dependencies() {
    Needed needed;
    if (!selection_.space.empty()) needed.emplace("namespaces", selection_.space);
    for (const auto& object : objects_) {
      if (const auto volume = string_in(object, "/spec/volumeName");
          object.at("kind") == "PersistentVolumeClaim" && !volume.empty())
        needed.emplace("persistentvolumes", volume);
      if (const auto tier = calico_tier_of(object); !tier.empty())
        needed.emplace("tiers." + split(string_in(object, "/apiVersion"), '/').front(), tier);
    }
    add_needed(needed);
    Needed definitions;  // last, because a tier has one too
    for (const auto& object : objects_)
      for (const auto& kind : kinds_)
        if (kind.resource.kind == string_in(object, "/kind") &&
            kind.resource.api_version == string_in(object, "/apiVersion"))
          definitions.emplace("customresourcedefinitions.apiextensions.k8s.io", kind.title());
    add_needed(definitions);
  }

  void add_needed(const Needed& needed) {
    for (const auto& kind : kinds_) {
      if (std::ranges::none_of(needed, [&](auto& each) { return each.first == kind.title(); }))
        continue;
      for_each_object(kind, "", copy_, [&](Json object) {
        if (needed.contains({kind.title(), string_in(object, "/metadata/name")}))
          keep(std::move(object));
      });
    }
  }

  const ObjectSelection& selection_;
  const Client& copy_;
  const std::vector<StoredKind> kinds_;
  std::vector<Json> objects_;
  std::set<std::string> uids_;
};

/// "": it is as in the backup. What controllers make comes and goes.
std::string change_since(const Json& object, const Client& cluster) {
  const auto digest = declared_digest(object);
  if (digest.is_null()) return "";
  const auto live = live_object(object, cluster);
  if (!live) return "deleted";
  return declared_digest(*live) == digest ? "" : "changed";
}

void hide_secret_values(Json& object) {
  if (object.at("kind") != "Secret" || object.at("apiVersion") != "v1") return;
  object["metadata"].erase("annotations");  // kubectl keeps a copy of the values there
  if (object.contains("data"))
    for (auto& value : object["data"]) value = "(hidden; use --show-secrets)";
}

}  // namespace

std::vector<Json> select_objects(const ObjectSelection& selection, const Client& copy) {
  return Selector(selection, copy).select();
}

std::string calico_tier_of(const Json& object) {
  return is_of_calico(object) ? string_in(object, "/spec/tier") : "";
}

bool is_calico_tier(const Json& object) {
  return is_of_calico(object) && string_in(object, "/kind") == "Tier";
}

std::string builtin_kind(const Json& object) {
  const auto version = string_in(object, "/apiVersion");
  const bool is_builtin =
      version.find('.') == std::string::npos || version.find(".k8s.io/") != std::string::npos;
  return is_builtin ? string_in(object, "/kind") : "";
}

bool is_made_by_controller(const Json& object) {
  const auto kind = builtin_kind(object);
  const bool has_controller =
      std::ranges::any_of(list_in(object, "/metadata/ownerReferences"),
                          [](const Json& each) { return value_in(each, "/controller") == true; });
  const auto manager = string_in(object, "/metadata/labels/endpoints.kubernetes.io~1managed-by");
  return kind == "Event" || kind == "Lease" || kind == "ControllerRevision" || !manager.empty() ||
         (has_controller &&
          (kind == "Pod" || kind == "ReplicaSet" || kind == "Job" || kind == "EndpointSlice")) ||
         (kind == "ConfigMap" && string_in(object, "/metadata/name") == "kube-root-ca.crt");
}

Json declared_part(Json object) {
  object.erase("status");
  for (const auto* key : {"uid", "resourceVersion", "generation", "creationTimestamp",
                          "managedFields", "ownerReferences", "selfLink"})
    object["metadata"].erase(key);
  auto& metadata = object["metadata"];
  if (metadata.contains("annotations"))
    metadata["annotations"].erase("deployment.kubernetes.io/revision");
  if (value_in(metadata, "/annotations").empty()) metadata.erase("annotations");
  return object;
}

std::optional<Json> live_object(const Json& object, const Client& api) {
  if (!api.knows(object.at("apiVersion"), object.at("kind"))) return std::nullopt;
  return api.get(api.path_of(object));
}

Result objects_result(std::vector<Json> objects, const Client* cluster, bool shows_secrets) {
  Json list{{"apiVersion", "v1"}, {"kind", "List"}, {"items", Json::array()}};
  Rows rows{{"NAMESPACE", "KIND", "NAME", cluster != nullptr ? "SINCE THE BACKUP" : "CREATED"}};
  for (auto& object : objects) {
    const auto last = cluster != nullptr ? change_since(object, *cluster)
                                         : string_in(object, "/metadata/creationTimestamp");
    if (cluster != nullptr && last.empty()) continue;
    rows.push_back({string_in(object, "/metadata/namespace"), string_in(object, "/kind"),
                    string_in(object, "/metadata/name"), last});
    if (cluster != nullptr) list["changes"][object_title(object)] = last;
    if (!shows_secrets) hide_secret_values(object);
    list["items"].push_back(std::move(object));
  }
  const auto* none =
      cluster != nullptr ? "none of them has been deleted or changed\n" : "there are none\n";
  return {"objects", std::move(list), rows.size() > 1 ? columns(rows) : none};
}

}  // namespace kcluster
