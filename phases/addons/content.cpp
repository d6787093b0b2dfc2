#include "phases/addons/content.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "phases/addons/helm.h"

namespace kcluster {
namespace {

/// The server does not record who owns a key of stringData, so it would never remove one. A value
/// that is no string stays there, for the server to refuse.
Json with_encoded_data(Json object) {
  if (string_in(object, "/kind") != "Secret" || string_in(object, "/apiVersion") != "v1")
    return object;
  const auto texts = value_in(object, "/stringData");
  if (!texts.is_object() || !std::all_of(texts.begin(), texts.end(), std::mem_fn(&Json::is_string)))
    return object;
  object.erase("stringData");
  for (const auto& each : texts.items())
    object.merge_patch({{"data", {{each.key(), base64(each.value().get<std::string>())}}}});
  return object;
}

WantedObject wanted_object(const Json& given, const std::string& origin, AddonCluster* cluster) {
  WantedObject wanted{with_encoded_data(cluster ? cluster->placed(given) : given), origin,
                      addon_object(given)};
  wanted.entry.identity = object_identity(wanted.object);
  return wanted;
}

/// In Helm 3's patches, null removes a field. Server-side apply would set it to an empty value.
void drop_nulls(Json& node) {
  if (!node.is_structured()) return;
  for (auto child = node.begin(); child != node.end();) {
    drop_nulls(*child);
    child = node.is_object() && child->is_null() ? node.erase(child) : std::next(child);
  }
}

/// Other failures may come from what a template looks up in the cluster.
bool is_broken_chart(const Error& error) {
  const std::string_view message = error.what();
  return error.exit == Exit::usage || message.find("parse error") != message.npos ||
         message.find("values don't meet the specifications") != message.npos;
}

void render(const AddonSpec& spec, AddonCluster* cluster, Helm& helm, AddonContent& content) {
  if (cluster) helm.log_in(cluster->leader());
  try {
    content.rendered = cluster ? helm.render(content.installed) : helm.render_templates({});
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    helm.check_chart();
    if (is_broken_chart(error)) throw;
    content.render_failure = error;
    return;
  }
  if (!content.installed) content.definitions = helm.definitions();
  content.rendered.server_side = helm.applies_server_side(content.installed);
  content.objects = objects_of_release(content.rendered, spec, cluster);
}

/// For a revision that lacks the description: that of kcluster 0.2.0, or of a rollback by hand.
bool has_same_chart_and_values(const ListedAddon& addon, AddonCluster& cluster,
                               const Release& installed, const MachinesFile& file, Ports& here) {
  const auto rendered = attempt([&] {
    Helm helm(addon, file, here);
    helm.log_in(cluster.leader());
    return helm.render(installed);
  });
  if (!rendered) throw Silence(rendered.why);
  return rendered->values == installed.values && rendered->version == installed.version &&
         rendered->source == installed.source;
}

bool is_current(const ListedAddon& addon, const AddonRecord* record, AddonCluster& cluster,
                const Release& installed, const MachinesFile& file, Ports& here) {
  if (!record || installed.status != "deployed") return false;
  return installed.description == release_description(addon) ||
         (record->digest == addon_digest(addon) &&
          has_same_chart_and_values(addon, cluster, installed, file, here));
}

}  // namespace

AddonContent read_content(const ListedAddon& addon, const AddonRecord* record,
                          AddonCluster* cluster, const MachinesFile& file, Ports& here) {
  const auto& spec = addon.spec;
  AddonContent content;
  for (const auto& manifest : addon.manifests)
    for (const auto& object : addon_objects({spec, {manifest}, ""}))
      content.objects.push_back(wanted_object(object, manifest.name, cluster));
  if (spec.chart.empty()) return content;
  if (cluster) content.installed = read_release(spec.name, spec.namespace_, cluster->api());
  const auto& installed = content.installed;
  if (installed && installed->is_pending() && !was_interrupted(spec, record))
    throw Silence(fmt::format("the release {} is {}", spec.name, installed->status),
                  fmt::format("wait for that helm; if it was killed: helm rollback -n {} {}",
                              spec.namespace_, spec.name));
  content.runs_helm = !installed || !is_current(addon, record, *cluster, *installed, file, here);
  if (content.runs_helm) {
    Helm helm(addon, file, here);
    render(spec, cluster, helm, content);
  } else {
    content.objects = objects_of_release(*installed, spec, cluster);
  }
  return content;
}

std::vector<WantedObject> objects_of_release(const Release& release, const AddonSpec& spec,
                                             AddonCluster* cluster) {
  std::vector<WantedObject> objects;
  for (const auto& object : release.objects) {
    auto& wanted = objects.emplace_back(wanted_object(object, spec.chart, cluster));
    if (!release.server_side) drop_nulls(wanted.object);
    wanted.object = owned_by_release(std::move(wanted.object), spec.name, spec.namespace_);
  }
  return objects;
}

std::string release_description(const ListedAddon& addon) {
  constexpr std::size_t kShown = 16;
  return "kcluster apply " + addon_digest(addon).substr(0, kShown);
}

bool was_interrupted(const AddonSpec& spec, const AddonRecord* record) {
  return record && record->digest.empty() && record->release_namespace == spec.namespace_;
}

}  // namespace kcluster
