#include "tests/fleet/simulator/objects.h"

#include <fmt/format.h>

#include "base/json_in.h"
#include "base/text.h"
#include "http/selectors.h"

namespace kcluster::simulated {

namespace {

/// A quick test that every object passes which the field selector selects.
std::function<bool(const Json&)> first_field_filter(const std::string& selector) {
  for (const std::string field : {"spec.nodeName", "status.phase"})
    if (selector.starts_with(field + "=") && !selector.starts_with(field + "==")) {
      const auto term = selector.substr(0, selector.find(','));
      return [pointer = "/" + join(split(field, '.'), "/"), wanted = term.substr(field.size() + 1)](
                 const Json& object) { return string_in(object, pointer) == wanted; };
    }
  return [](const Json&) { return true; };
}

}  // namespace

std::string etcd_key(const ApiPath& path) {
  const std::string_view calico = "crd.projectcalico.org/";
  return fmt::format("/registry/{}{}/{}{}",
                     path.base.find(calico) == std::string::npos ? "" : calico,
                     path.resource == "nodes" ? "minions" : path.resource,
                     path.namespace_.empty() ? "" : path.namespace_ + "/", path.name);
}

const Json& ObjectStore::find(const std::string& path) const {
  static const Json none;
  const auto found = by_key.find(etcd_key(ApiPath::parse(path).value()));
  return found == by_key.end() ? none : *found->second;
}

ObjectStore::Page ObjectStore::page(ApiPath path) const {
  const auto prefix = etcd_key(path);
  const auto limit = std::stoul("0" + path.query["limit"]);
  // A real API server has an index for this. Without one, a large fleet takes quadratic time.
  const auto may_match = first_field_filter(path.query["fieldSelector"]);
  Page found;
  for (auto each = by_key.lower_bound(prefix + path.query["continue"]);
       each != by_key.end() && each->first.starts_with(prefix); ++each) {
    if (limit > 0 && found.items.size() == limit) {
      found.next = each->first.substr(prefix.size());
      break;
    }
    if (may_match(*each->second) && selected(*each->second, path.query))
      found.items.push_back(*each->second);
  }
  return found;
}

std::vector<Json> ObjectStore::list(const std::string& path) const {
  return page(ApiPath::parse(path).value()).items;
}

Response ObjectStore::get(const ApiPath& path) const {
  if (path.name.empty()) {
    auto [items, next] = page(path);
    Json metadata{{"resourceVersion", std::to_string(revision)}};
    if (!next.empty()) metadata["continue"] = next;
    return {200, Json{{"metadata", metadata}, {"items", std::move(items)}}.dump()};
  }
  if (const auto& object = find(path.object()); !object.is_null()) return {200, object.dump()};
  return {404, R"({"kind": "Status", "reason": "NotFound", "message": "not found"})"};
}

const Json& ObjectStore::put(const std::string& path, Json object) {
  const auto parsed = ApiPath::parse(path).value();
  auto& stored = by_key[etcd_key(parsed)];
  auto& metadata = object["metadata"];
  metadata["name"] = parsed.name;
  if (!parsed.namespace_.empty()) metadata["namespace"] = parsed.namespace_;
  metadata["uid"] = stored ? string_in(*stored, "/metadata/uid")
                           : fmt::format("00000000-0000-4000-8000-{:012}", revision);
  if (stored) metadata["resourceVersion"] = stored->at("metadata").at("resourceVersion");
  if (stored && *stored == object) return *stored;
  metadata["resourceVersion"] = std::to_string(++revision);
  return *(stored = std::make_shared<const Json>(std::move(object)));
}

void ObjectStore::erase(const std::string& path) {
  if (by_key.erase(etcd_key(ApiPath::parse(path).value())) > 0) ++revision;
}

}  // namespace kcluster::simulated
