#include "phases/etcd/objects/listing.h"

#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/objects/live_objects.h"
#include "phases/etcd/objects/relations.h"
#include "pki/digest.h"
#include "report/columns.h"
#include "snapshot/bytes.h"

namespace kcluster {
namespace {

/// Marks a row. It is null for an object that a controller makes, which is never compared.
constexpr const char* kComparedDigest = "/digest";

/// A number, because a text would take a tenth of a row's memory.
Json compared_digest(const std::string& kind, const Json& object) {
  return number(sha256(compared_part(kind, object).dump()), 0, sizeof(std::uint64_t));
}

Json saved_digest(const SavedObject& saved) {
  if (saved.object.contains(kComparedDigest)) return saved.object[kComparedDigest];
  return is_made_by_controller(saved) ? Json() : compared_digest(saved.kind(), saved.object);
}

/// For each object; "": it is as in the backup. What controllers make comes and goes.
std::vector<std::string> changes_since(const std::vector<SavedObject>& objects,
                                       const Client& cluster) {
  std::vector<std::string> changes(objects.size());
  std::vector<const SavedObject*> compared;
  for (std::size_t i = 0; i < objects.size(); ++i) {
    if (saved_digest(objects[i]).is_null()) continue;
    changes[i] = "deleted";
    compared.push_back(&objects[i]);
  }
  for_each_live(compared, cluster, [&](std::size_t index, const Json& live) {
    const auto& saved = *compared[index];
    const bool is_same = compared_digest(saved.kind(), live) == saved_digest(saved);
    auto& change = changes[static_cast<std::size_t>(&saved - objects.data())];
    change = is_same ? "" : "changed";
    if (is_being_deleted(live) && !is_being_deleted(saved.object)) change = "deleted";
  });
  return changes;
}

void hide_secret_values(Json& object) {
  if (object.at("kind") != "Secret" || object.at("apiVersion") != "v1") return;
  object["metadata"].erase("annotations");  // kubectl keeps a copy of the values there
  if (object.contains("data"))
    for (auto& value : object["data"]) value = "(hidden; use --show-secrets)";
}

}  // namespace

void reduce_to_row(SavedObject& saved, bool keeps_owners) {
  const auto& metadata = saved.object.at("metadata");
  Json row{{"apiVersion", saved.resource.api_version},
           {"kind", saved.resource.kind},
           {kComparedDigest, saved_digest(saved)}};
  const auto keep = [&](std::initializer_list<const char*> keys) {
    for (const auto* key : keys)
      if (metadata.contains(key)) row["metadata"][key] = metadata[key];
  };
  keep({"name", "namespace", "creationTimestamp", "deletionTimestamp"});
  if (keeps_owners) keep({"uid", "ownerReferences"});
  saved.object = std::move(row);
}

Result objects_result(SelectedObjects selected, const Client* cluster, bool shows_secrets) {
  auto& objects = selected.objects;
  Json list{{"apiVersion", "v1"}, {"kind", "List"}, {"items", Json::array()}};
  Rows rows{{"NAMESPACE", "KIND", "NAME", "CREATED"}};
  if (cluster != nullptr) rows = {{"NAMESPACE", "KIND", "NAME", "WHEN", "SINCE THE BACKUP"}};
  const auto changes =
      cluster != nullptr ? changes_since(objects, *cluster) : std::vector<std::string>();
  for (std::size_t i = 0; i < objects.size(); ++i) {
    auto& saved = objects[i];
    const auto last =
        cluster != nullptr ? changes[i] : string_in(saved.object, "/metadata/creationTimestamp");
    if (cluster != nullptr && last.empty()) continue;
    rows.push_back({saved.space(), saved.resource.kind, saved.name(), last});
    if (cluster != nullptr) {
      const auto& times = selected.later[stored_key_of(saved)];
      const auto time = last == "deleted" ? times.deleted : times.written;
      rows.back().insert(rows.back().end() - 1, time ? rfc3339(*time) : "-");
      list["changes"][saved.title()] = last;
      if (time) list["changeTimes"][saved.title()] = rfc3339(*time);
    }
    if (!shows_secrets) hide_secret_values(saved.object);
    list["items"].push_back(std::move(saved.object));
  }
  const auto* none =
      cluster != nullptr ? "none of them has been deleted or changed\n" : "there are none\n";
  return {"objects", std::move(list), rows.size() > 1 ? columns(rows) : none};
}

}  // namespace kcluster
