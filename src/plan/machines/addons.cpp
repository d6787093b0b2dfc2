#include "plan/machines/addons.h"

#include <fmt/format.h>

#include <algorithm>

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

std::string title_of(const Json& object) {
  return string_in(object, "/kind") + " " + string_in(object, "/metadata/name");
}

std::string changed_objects(const ListedAddon& addon, const AddonRecord& record) {
  std::vector<std::string> added, changed, parts;
  for (const auto& object : addon_objects(addon)) {
    const auto known = std::ranges::find_if(record.objects, [&](const AddonObject& each) {
      return is_same_object(each.identity, object);
    });
    if (known == record.objects.end())
      added.push_back(title_of(object));
    else if (known->digest != addon_object(object).digest)
      changed.push_back(title_of(object));
  }
  if (!added.empty()) parts.push_back("add " + few_names(added));
  if (!changed.empty()) parts.push_back("change " + few_names(changed));
  return join(parts, "; ");
}

/// "": nothing is to be done.
std::string apply_summary(const ListedAddon& addon, const AddonRecord* record) {
  const auto& spec = addon.spec;
  const bool is_chart = !spec.chart.empty();
  if (!record)
    return fmt::format(
        "install the add-on {}: {}", spec.name,
        trim(is_chart ? spec.chart + " " + spec.version : changed_objects(addon, {})));
  if (spec.once && !record->digest.empty())
    return record->once ? "" : "stop managing the add-on " + spec.name;
  if (record->digest == addon_digest(addon) && !record->once) return {};
  auto details = changed_objects(addon, *record);
  if (is_chart && record->version != spec.version)
    details = fmt::format("chart {} to {}", record->version, spec.version);
  else if (is_chart && !record->digest.empty())
    details = "its chart or its values have changed";
  if (details.empty() && record->digest.empty()) details = "it was not ready after the last run";
  return "update the add-on " + spec.name + (details.empty() ? "" : ": " + details);
}

/// What --prune would delete of an add-on that is still listed.
std::vector<std::string> dropped_objects(const ListedAddon& addon, const AddonRecord& record) {
  const auto wanted = addon_objects(addon);
  std::vector<std::string> titles;
  for (const auto& object : record.objects) {
    const bool listed =
        addon.spec.chart.empty()
            ? std::ranges::any_of(wanted, std::bind_front(is_same_object, object.identity))
            : !object.dropped;
    if (!listed && may_prune(object)) titles.push_back(title_of(object.identity));
  }
  return titles;
}

}  // namespace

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
          {"objects", objects}};
}

AddonRecord parse_record(const Json& document) {
  if (document.at("version") != kRecordVersion) throw std::invalid_argument("unknown version");
  AddonRecord record{document.at("digest"), document.at("chartVersion"),
                     document.at("releaseNamespace"), document.at("once"),
                     document.at("podNetwork")};
  for (const auto& each : document.at("objects"))
    record.objects.push_back(
        {each.at("object"), each.at("digest"), each.at("kept"), each.at("dropped")});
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
  const Json metadata{{"name", string_in(object, "/metadata/name")},
                      {"namespace", string_in(object, "/metadata/namespace")}};
  return {{{"apiVersion", string_in(object, "/apiVersion")},
           {"kind", string_in(object, "/kind")},
           {"metadata", metadata}},
          digest_of(object).substr(0, kShortDigest),
          string_in(object, "/metadata/annotations/helm.sh~1resource-policy") == "keep"};
}

bool is_same_object(const Json& one, const Json& other) {
  const auto group = [](const Json& object) {
    const auto version = string_in(object, "/apiVersion");
    return version.substr(0, version.find('/') + 1);
  };
  const auto same = [&](const char* key) { return string_in(one, key) == string_in(other, key); };
  return same("/metadata/name") && same("/kind") && same("/metadata/namespace") &&
         group(one) == group(other);
}

bool may_prune(const AddonObject& object) {
  const auto kind = string_in(object.identity, "/kind");
  return !object.kept && kind != "CustomResourceDefinition" && kind != "Namespace" &&
         kind != "PersistentVolumeClaim" && kind != "PersistentVolume";
}

AddonPlan plan_addons(const std::vector<ListedAddon>& addons, const AddonRecords& records,
                      bool prune) {
  AddonPlan plan;
  std::vector<AddonChange> removals;
  auto left = records;
  for (const auto& addon : addons) {
    const auto& name = addon.spec.name;
    const auto* record = records.contains(name) ? &records.at(name) : nullptr;
    left.erase(name);
    if (const auto summary = apply_summary(addon, record); !summary.empty())
      plan.changes.push_back({AddonChange::Kind::apply, name, summary});
    const auto dropped =
        record && !addon.spec.once ? dropped_objects(addon, *record) : std::vector<std::string>();
    if (dropped.empty()) continue;
    if (prune)
      removals.push_back({AddonChange::Kind::prune, name,
                          fmt::format("remove from the add-on {}: {}", name, few_names(dropped))});
    else
      plan.unlisted.push_back(name + ": " + few_names(dropped));
  }
  for (const auto& [name, record] : left) {
    if (record.once || record.pod_network) continue;  // they stay for good
    if (prune)
      removals.push_back({AddonChange::Kind::prune, name, "remove the add-on " + name});
    else
      plan.unlisted.push_back(name);
  }
  std::ranges::copy(removals, std::back_inserter(plan.changes));
  return plan;
}

}  // namespace kcluster
