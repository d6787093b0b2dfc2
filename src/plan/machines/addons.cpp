#include "plan/machines/addons.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "pki/digest.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

constexpr int kRecordVersion = 1;
constexpr std::size_t kShortDigest = 16;

std::string digest_of(const Json& value) {
  return hex(sha256(value.dump(-1, ' ', false, Json::error_handler_t::replace)));
}

}  // namespace

bool has_release_in(const std::string& space, const AddonRecord& record) {
  return record.release_namespace == space ||
         std::ranges::count(record.former_namespaces, space) > 0;
}

Json record_document(const AddonRecord& record) {
  Json objects = Json::array();
  for (const auto& each : record.objects)
    objects.push_back({{"object", each.identity},
                       {"digest", each.digest},
                       {"kept", each.kept},
                       {"dropped", each.dropped}});
  return {{"version", kRecordVersion},
          {"digest", record.digest},
          {"chartVersion", record.version},
          {"releaseNamespace", record.release_namespace},
          {"once", record.once},
          {"podNetwork", record.pod_network},
          {"objects", objects},
          {"sequence", record.sequence},
          {"timeoutSeconds", std::chrono::ceil<std::chrono::seconds>(record.timeout).count()},
          {"adopted", record.adopted},
          {"formerNamespaces", record.former_namespaces},
          {"keepDeletedVolumes", record.keep_deleted_volumes}};
}

AddonRecord parse_record(const Json& document) {
  if (document.at("version") != kRecordVersion) throw Error("unknown version");
  AddonRecord record{document.at("digest"), document.at("chartVersion"),
                     document.at("releaseNamespace"), document.at("once"),
                     document.at("podNetwork")};
  for (const auto& each : document.at("objects"))
    record.objects.push_back(
        {each.at("object"), each.at("digest"), each.at("kept"), each.at("dropped")});
  record.is_from_0_2 = !document.contains("sequence");
  if (record.is_from_0_2) return record;
  record.sequence = document.at("sequence");
  record.timeout = std::chrono::seconds(document.at("timeoutSeconds").get<int>());
  record.adopted = document.at("adopted");
  document.at("formerNamespaces").get_to(record.former_namespaces);
  record.keep_deleted_volumes = document.value("keepDeletedVolumes", "");
  return record;
}

std::string addon_digest(const ListedAddon& addon) {
  const auto& spec = addon.spec;
  // A local chart is known by its content, wherever the user has checked it out.
  return digest_of(Json::array({addon_objects(addon), addon.chart_digest, spec.namespace_,
                                spec.has_local_chart() ? "" : spec.chart, spec.repository,
                                spec.version, spec.pod_network}));
}

std::vector<Json> addon_objects(const ListedAddon& addon) {
  std::vector<Json> objects;
  for (const auto& manifest : addon.manifests)
    for (auto object : manifest.objects) {
      // The API server ignores it where the kind has no namespace.
      if (!addon.spec.namespace_.empty() && string_in(object, "/metadata/namespace").empty())
        object["metadata"]["namespace"] = addon.spec.namespace_;
      objects.push_back(std::move(object));
    }
  return objects;
}

AddonObject addon_object(const Json& object) {
  return {object_identity(object), digest_of(object).substr(0, kShortDigest),
          string_in(object, "/metadata/annotations/helm.sh~1resource-policy") == "keep"};
}

Json object_identity(const Json& object) {
  const Json metadata{{"name", string_in(object, "/metadata/name")},
                      {"namespace", string_in(object, "/metadata/namespace")}};
  return {{"apiVersion", string_in(object, "/apiVersion")},
          {"kind", string_in(object, "/kind")},
          {"metadata", metadata}};
}

Json without_bookkeeping(Json object) {
  if (!value_in(object, "/metadata").is_object()) return object;
  object.erase("status");
  auto& metadata = object["metadata"];
  for (const auto* key :
       {"uid", "resourceVersion", "generation", "managedFields", "creationTimestamp"})
    metadata.erase(key);
  if (auto& annotations = metadata["annotations"]; annotations.is_object())
    for (const auto* key : {"kubectl.kubernetes.io/last-applied-configuration",
                            "deprecated.daemonset.template.generation"})
      annotations.erase(key);
  if (metadata["annotations"].empty()) metadata.erase("annotations");
  return object;
}

std::string_view change_verb(ObjectChange::Kind kind) {
  constexpr std::string_view kVerbs[] = {"add",    "change", "take over", "replace",
                                         "delete", "keep",   "run hook",  "apply"};
  return kVerbs[static_cast<std::size_t>(kind)];
}

std::string changes_summary(const std::vector<ObjectChange>& changes,
                            const std::vector<ObjectChange::Kind>& kinds) {
  std::vector<std::string> parts;
  for (const auto kind : kinds) {
    std::vector<std::string> titles;
    for (const auto& change : changes)
      if (change.kind == kind && (!change.implied || change.deletes()))
        titles.push_back(string_in(change.object, "/kind") + " " +
                         string_in(change.object, "/metadata/name"));
    if (!titles.empty())
      parts.push_back(
          fmt::format("{} {}", change_verb(kind),
                      ObjectChange{kind}.deletes() ? join(titles, ", ") : few_names(titles)));
  }
  return join(parts, "; ");
}

}  // namespace kcluster
