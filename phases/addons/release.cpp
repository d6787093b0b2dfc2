#include "phases/addons/release.h"

#include <fmt/format.h>

#include <algorithm>

#include "archive/unpack.h"
#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/memory_stream.h"
#include "phases/network/read_manifests.h"

namespace kcluster {
namespace {

constexpr const char* kHookEvents = "/metadata/annotations/helm.sh~1hook";

void add_rendered(const std::string& text, const std::string& name, const std::string& space,
                  Release& release) {
  for (auto& object : parse_objects(text, "the release " + name, GeneratedNames::allowed)) {
    if (string_in(object, "/metadata/namespace").empty()) object["metadata"]["namespace"] = space;
    auto& list = value_in(object, kHookEvents).is_null() ? release.objects : release.hooks;
    list.push_back(std::move(object));
  }
}

/// Inside the Secret's own base64 there is more base64, and then gzip.
Json stored_release(const Json& secret) {
  const auto name = string_in(secret, "/metadata/name");
  const auto decoded = attempt([&] {
    const MemoryBytes packed(
        required(unbase64(unbase64(string_in(secret, "/data/release")).value_or("?")),
                 "the release is not base64"));
    std::string text;
    gunzip(packed, name, [&](std::string_view piece) {
      text += piece;
      if (text.size() > kLargestManifest)
        throw Error("it is larger than " + size_limit_text(kLargestManifest));
    });
    return require_json(text, "the release");
  });
  if (decoded) return *decoded;
  throw Error("cannot read Helm's Secret " + name,
              "check the release: helm history -n " + string_in(secret, "/metadata/namespace") +
                  " " + string_in(secret, "/metadata/labels/name"));
}

std::string status_of(const Json& secret) { return string_in(secret, "/metadata/labels/status"); }

void add_lost_values(const Json& before, const Json& after, const std::string& prefix,
                     std::vector<std::string>& keys) {
  for (const auto& each : before.items()) {
    const auto kept = after.is_object() ? after.value(each.key(), Json()) : Json();
    if (each.value().is_object())
      add_lost_values(each.value(), kept, prefix + each.key() + ".", keys);
    else if (!after.contains(each.key()))
      keys.push_back(prefix + each.key());
  }
}

}  // namespace

Release parse_release(const Json& document) {
  Release release{string_in(document, "/info/status"), string_in(document, "/info/description"),
                  string_in(document, "/chart/metadata/name"),
                  string_in(document, "/chart/metadata/version"),
                  string_in(document, "/apply_method") == "ssa"};
  if (value_in(document, "/config").is_object()) release.values = document["config"];
  release.source["values"] = value_in(document, "/chart/values");
  for (const auto& each : list_in(document, "/chart/templates"))
    release.source["templates"][string_in(each, "/name")] = value_in(each, "/data");
  const auto name = string_in(document, "/name"), space = string_in(document, "/namespace");
  add_rendered(string_in(document, "/manifest"), name, space, release);
  // Helm reads a hook only when it runs it, so one that never runs may be invalid.
  for (const auto& hook : list_in(document, "/hooks"))
    attempt([&] { add_rendered(string_in(hook, "/manifest"), name, space, release); });
  return release;
}

Release parse_rendered_templates(const std::string& text, const std::string& name,
                                 const std::string& space) {
  Release release;
  add_rendered(text, name, space, release);
  return release;
}

std::optional<Release> read_release(const std::string& name, const std::string& space,
                                    const Client& api) {
  auto secrets = api.list(revisions_path(name, space, ",status!=superseded"));
  std::ranges::sort(secrets, std::greater(), [](const Json& secret) {
    const auto number = string_in(secret, "/metadata/labels/version");
    return std::pair(number.size(), number);
  });
  if (secrets.empty() || status_of(secrets.front()) == "uninstalled") return std::nullopt;
  auto base = std::ranges::find(secrets, "deployed", status_of);
  if (base == secrets.end()) base = std::ranges::find(secrets, "failed", status_of);
  auto release = base == secrets.end() ? Release() : parse_release(stored_release(*base));
  release.status = status_of(secrets.front());
  return release;
}

std::string revisions_path(const std::string& name, const std::string& space,
                           const std::string& selector) {
  return fmt::format("/api/v1/namespaces/{}/secrets?labelSelector={}", space,
                     percent_encoded("owner=helm,name=" + name + selector));
}

void remove_revisions(const std::string& name, const std::string& space,
                      const std::string& selector, Client& api) {
  for (const auto& revision : api.list(revisions_path(name, space, selector)))
    api.remove(fmt::format("/api/v1/namespaces/{}/secrets/{}", space,
                           string_in(revision, "/metadata/name")));
}

Json owned_by_release(Json object, const std::string& name, const std::string& space) {
  object["metadata"].merge_patch(
      {{"labels", {{"app.kubernetes.io/managed-by", "Helm"}}},
       {"annotations",
        {{"meta.helm.sh/release-name", name}, {"meta.helm.sh/release-namespace", space}}}});
  return object;
}

bool runs_at(const Json& hook, const std::string& event) {
  return std::ranges::any_of(split(string_in(hook, kHookEvents), ','), [&](const auto& each) {
    return lower(trim(each)).ends_with("-" + event);
  });
}

std::vector<std::string> lost_values(const Json& before, const Json& after) {
  std::vector<std::string> keys;
  add_lost_values(before, after, "", keys);
  return keys;
}

}  // namespace kcluster
