#include "phases/backup/copy/stored_kinds.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"

namespace kcluster {
namespace {

std::string group_of(const Resource& resource) {
  const auto slash = resource.api_version.find('/');
  return slash == std::string::npos ? "" : resource.api_version.substr(0, slash);
}

/// `names` is an entry of the discovery, or a definition's `names`.
StoredKind stored_kind(const Resource& resource, const Json& names) {
  StoredKind kind{resource, {resource.plural, lower(resource.kind)}};
  for (const auto& each : list_in(names, "/shortNames")) kind.names.push_back(string_in(each, ""));
  if (const auto group = group_of(resource); !group.empty())
    kind.names.insert(kind.names.end(), {kind.title(), lower(resource.kind) + "." + group});
  return kind;
}

/// No conversion is needed to read its storage version.
void add_custom_kind(const Json& definition, std::map<std::string, StoredKind>& kinds) {
  const auto& names = value_in(definition, "/spec/names");
  for (const auto& version : list_in(definition, "/spec/versions")) {
    if (value_in(version, "/served") != true) continue;
    auto kind = stored_kind(
        {string_in(definition, "/spec/group") + "/" + string_in(version, "/name"),
         string_in(names, "/kind"), string_in(names, "/plural"),
         string_in(definition, "/spec/scope") == "Cluster" ? Resource::Scope::cluster
                                                           : Resource::Scope::namespaced},
        names);
    kind.is_converted_by_webhook = string_in(definition, "/spec/conversion/strategy") == "Webhook";
    if (value_in(version, "/storage") == true || !kinds.contains(kind.title()))
      kinds[kind.title()] = kind;
  }
}

void add_served_kinds(const std::string& version, const Client& api,
                      std::map<std::string, StoredKind>& kinds) {
  const auto served = api.get(group_path(version)).value_or(Json());
  for (const auto& each : list_in(served, "/resources")) {
    const auto plural = string_in(each, "/name");
    if (plural.find('/') != std::string::npos ||
        std::ranges::count(list_in(each, "/verbs"), Json("watch")) == 0)
      continue;
    const auto scope = value_in(each, "/namespaced") == true ? Resource::Scope::namespaced
                                                             : Resource::Scope::cluster;
    const auto kind = stored_kind({version, string_in(each, "/kind"), plural, scope}, each);
    kinds.emplace(kind.title(), kind);
  }
}

}  // namespace

std::string StoredKind::title() const {
  const auto group = group_of(resource);
  return resource.plural + (group.empty() ? "" : "." + group);
}

std::vector<StoredKind> stored_kinds(const Client& api) {
  std::map<std::string, StoredKind> kinds;
  std::set<std::string> others{"events.k8s.io"};  // it shows the core group's events once more
  api.for_each("/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
               [&](const Json& each) { add_custom_kind(each, kinds); });
  for (const auto& service : api.list("/apis/apiregistration.k8s.io/v1/apiservices"))
    if (value_in(service, "/spec/service").is_object())
      others.insert(string_in(service, "/spec/group"));
  add_served_kinds("v1", api, kinds);
  const auto groups = api.get("/apis").value_or(Json());
  for (const auto& group : list_in(groups, "/groups"))
    for (const auto& version : list_in(group, "/versions"))  // the preferred one comes first
      if (!others.contains(string_in(group, "/name")))
        add_served_kinds(string_in(version, "/groupVersion"), api, kinds);
  std::vector<StoredKind> all;
  for (const auto& entry : kinds) all.push_back(entry.second);
  return all;
}

void for_each_object(const StoredKind& kind, const std::string& space, const Client& api,
                     const std::function<void(Json object)>& take) {
  const auto& resource = kind.resource;
  const auto path = group_path(resource.api_version) +
                    (space.empty() ? "" : "/namespaces/" + percent_encoded(space)) + "/" +
                    resource.plural;
  const auto listed = api.for_each(path, [&](Json object) {
    object.update({{"apiVersion", resource.api_version}, {"kind", resource.kind}});
    object["metadata"].erase("managedFields");
    take(std::move(object));
  });
  if (!listed) throw Error("the API server does not serve them");
}

ObjectsRead read_every_object(const Client& api) {
  constexpr std::size_t kLongest = 300;
  ObjectsRead read;
  for (const auto& kind : stored_kinds(api)) {
    const auto listed =
        attempt([&] { for_each_object(kind, "", api, [&](auto) { ++read.objects; }); });
    const auto says = [&](const char* words) {
      return lower(listed.why).find(words) != std::string::npos;
    };
    const bool needs_more = kind.is_converted_by_webhook || says("kms") || says("envelope") ||
                            says("does not serve") || says("is too large");
    if (listed)
      ++read.kinds;
    else
      (needs_more ? read.not_checked : read.unreadable)
          .push_back(kind.title() + ": " + mask_text(listed.why).substr(0, kLongest));
  }
  return read;
}

}  // namespace kcluster
