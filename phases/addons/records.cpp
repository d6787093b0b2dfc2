#include "phases/addons/records.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "phases/addons/release.h"

namespace kcluster {
namespace {

constexpr const char* kAddonLabel = "kcluster.dev/addon";
constexpr const char* kSystemSecrets = "/api/v1/namespaces/kube-system/secrets";

std::string record_name(const std::string& addon) { return "kcluster-addon-" + addon; }

/// kcluster 0.2.0 did not note what a release had before. But it saved the record before it ran
/// Helm, so whatever is older than the record was there already.
void find_what_existed_before(const std::string& name, const Json& secret, AddonRecord& record,
                              AddonCluster& cluster) {
  const auto is_older = [&](const Json& object) {
    const auto created = string_in(object, "/metadata/creationTimestamp");
    return !created.empty() && created < string_in(secret, "/metadata/creationTimestamp");
  };
  record.adopted = std::ranges::any_of(
      cluster.list_metadata(revisions_path(name, record.release_namespace)), is_older);
  const auto live = cluster.read_all(recorded_objects(record));
  for (std::size_t i = 0; i < live.size(); ++i) record.objects[i].kept |= is_older(live[i]);
}

}  // namespace

AddonRecords read_addon_records(AddonCluster& cluster) {
  AddonRecords records;
  for (const auto& secret : cluster.api().list(
           fmt::format("{}?labelSelector={}", kSystemSecrets, percent_encoded(kAddonLabel)))) {
    const auto name = string_in(secret, "/metadata/labels/kcluster.dev~1addon");
    const auto parsed = attempt([&] {
      return parse_record(require_json(
          required(unbase64(string_in(secret, "/data/record")), "the record is not base64"),
          "the record"));
    });
    if (!parsed)
      throw Error("the record of the add-on " + name + " is damaged, or from a newer kcluster",
                  "use the kcluster that wrote it, or: kubectl -n kube-system delete secret " +
                      string_in(secret, "/metadata/name"));
    auto& record = records[name] = *parsed;
    if (record.is_from_0_2 && !record.release_namespace.empty())
      find_what_existed_before(name, secret, record, cluster);
  }
  return records;
}

void save_addon_record(const std::string& name, const AddonRecord& record, Client& api) {
  auto object = secret_object(names::kube_system, record_name(name), "record",
                              record_document(record).dump());
  object["metadata"]["labels"][kAddonLabel] = name;
  api.create_or_update(object);
}

void remove_addon_record(const std::string& name, Client& api) {
  api.remove(fmt::format("{}/{}", kSystemSecrets, record_name(name)));
}

void move_release(const AddonSpec& spec, AddonRecord& record) {
  const auto space = spec.chart.empty() ? "" : spec.namespace_;
  if (record.release_namespace == space) return;
  if (!record.release_namespace.empty() && !record.adopted)
    record.former_namespaces.push_back(record.release_namespace);
  std::erase(record.former_namespaces, space);
  record.release_namespace = space;
  record.adopted = false;
}

std::vector<Json> recorded_objects(const AddonRecord& record) {
  std::vector<Json> identities;
  for (const auto& each : record.objects) identities.push_back(each.identity);
  return identities;
}

}  // namespace kcluster
