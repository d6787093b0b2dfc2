#include "phases/backup/copy/stored_kinds.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "phases/backup/copy/failures.h"

namespace kcluster {
namespace {

/// `names` is an entry of the discovery, or a definition's `names`.
StoredKind stored_kind(const Resource& resource, const Json& names) {
  StoredKind kind{resource, {resource.plural, lower(resource.kind)}};
  if (const auto singular = string_in(names, "/singular"); !singular.empty())
    kind.names.push_back(singular);
  for (const auto& each : list_in(names, "/shortNames"))
    kind.short_names.push_back(string_in(each, ""));
  for (const auto& each : list_in(names, "/categories"))
    kind.categories.push_back(string_in(each, ""));
  return kind;
}

/// No conversion is needed to read its storage version.
void add_custom_kind(const Json& definition, std::map<std::string, StoredKind>& kinds) {
  const auto* established = of_type(list_in(definition, "/status/conditions"), "Established");
  if (established != nullptr && string_in(*established, "/status") == "False") return;
  const auto& names = value_in(definition, "/spec/names");
  for (const auto& version : list_in(definition, "/spec/versions")) {
    if (value_in(version, "/served") != true) continue;
    auto kind = stored_kind(
        {string_in(definition, "/spec/group") + "/" + string_in(version, "/name"),
         string_in(names, "/kind"), string_in(names, "/plural"),
         string_in(definition, "/spec/scope") == "Cluster" ? Resource::Scope::cluster
                                                           : Resource::Scope::namespaced},
        names);
    kind.is_custom = true;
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

std::string list_path(const StoredKind& kind, const std::string& space) {
  const bool is_all = space.empty() || kind.resource.scope == Resource::Scope::cluster;
  return group_path(kind.resource.api_version) +
         (is_all ? "" : "/namespaces/" + percent_encoded(space)) + "/" + kind.resource.plural;
}

ReadFailure read_failure(const StoredKind& kind, const std::string& space, const Error& error) {
  constexpr std::size_t kLongest = 300;
  // The path may itself contain one of the words below, as in the group kms.services.k8s.aws.
  const auto message = replace_text(error.what(), list_path(kind, space), "them");
  const auto text = lower(message);
  const auto says = [&](const char* words) { return text.find(words) != std::string::npos; };
  auto cause = ReadFailure::Cause::data;
  if (dynamic_cast<const CopyIsSlow*>(&error) != nullptr || reports_timeout(text))
    cause = ReadFailure::Cause::timeout;
  if (kind.is_converted_by_webhook || says("kms") || says("envelope") || says("does not serve") ||
      says("is too large"))
    cause = ReadFailure::Cause::copy;
  return {cause, mask_text(message).substr(0, kLongest)};
}

}  // namespace

std::string StoredKind::group() const {
  const auto slash = resource.api_version.find('/');
  return slash == std::string::npos ? "" : resource.api_version.substr(0, slash);
}

std::string StoredKind::title() const {
  return resource.plural + (group().empty() ? "" : "." + group());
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
                     const std::function<void(Json object)>& take, const std::string& labels) {
  const auto& resource = kind.resource;
  const auto query = labels.empty() ? "" : "?labelSelector=" + percent_encoded(labels);
  const auto listed = api.for_each(list_path(kind, space) + query, [&](Json object) {
    object.update({{"apiVersion", resource.api_version}, {"kind", resource.kind}});
    take(std::move(object));
  });
  if (!listed) throw Error("the API server does not serve them");
}

std::optional<ReadFailure> try_each_object(const StoredKind& kind, const std::string& space,
                                           const Client& api,
                                           const std::function<void(Json object)>& take,
                                           const std::string& labels) {
  try {
    for_each_object(kind, space, api, take, labels);
    return std::nullopt;
  } catch (const Interrupted&) {
    throw;
  } catch (const CopyStopped&) {
    throw;
  } catch (const Error& error) {
    return read_failure(kind, space, error);
  }
}

ObjectsRead read_every_object(const Client& api) {
  ObjectsRead read;
  for (const auto& kind : stored_kinds(api)) {
    const auto failure = try_each_object(kind, "", api, [&](const Json&) { ++read.objects; });
    if (!failure) {
      ++read.kinds;
      continue;
    }
    const auto sentence = kind.title() + ": " + failure->message;
    auto& list = failure->cause == ReadFailure::Cause::data ? read.unreadable : read.not_checked;
    list.push_back(sentence);
    if (failure->cause == ReadFailure::Cause::timeout) read.timed_out.push_back(sentence);
  }
  return read;
}

}  // namespace kcluster
