#include "phases/etcd/objects/live_objects.h"

#include <map>
#include <utility>

#include "base/json_in.h"

namespace kcluster {
namespace {

/// Indexes, by namespace and name.
using Wanted = std::map<std::pair<std::string, std::string>, std::size_t>;

std::string path_to_list(const Resource& resource, const Wanted& wanted) {
  const auto& space = wanted.begin()->first.first;
  if (space == wanted.rbegin()->first.first) return collection_path(resource, space);
  return group_path(resource.api_version) + "/" + resource.plural;
}

}  // namespace

std::set<std::string> for_each_live(const std::vector<const SavedObject*>& saved, const Client& api,
                                    const std::function<void(std::size_t index, Json live)>& take) {
  std::map<std::string, Wanted> by_type;
  for (std::size_t i = 0; i < saved.size(); ++i)
    by_type[saved[i]->type()][{saved[i]->space(), saved[i]->name()}] = i;
  std::set<std::string> unserved;
  for (const auto& entry : by_type) {
    const auto& wanted = entry.second;
    const auto& first = *saved[wanted.begin()->second];
    if (const auto only = wanted.size() == 1 ? api.get(first.path()) : std::nullopt) {
      take(wanted.begin()->second, *only);
      continue;
    }
    const auto is_served = api.for_each(path_to_list(first.resource, wanted), [&](Json live) {
      const auto found =
          wanted.find({string_in(live, "/metadata/namespace"), string_in(live, "/metadata/name")});
      if (found == wanted.end()) return;
      live.update({{"apiVersion", first.resource.api_version}, {"kind", first.resource.kind}});
      take(found->second, std::move(live));
    });
    if (!is_served) unserved.insert(entry.first);
  }
  return unserved;
}

}  // namespace kcluster
