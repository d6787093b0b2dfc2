#include "kube/access/access_store.h"

#include "base/json_in.h"
#include "kube/access/bindings.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

std::string map_path() {
  return std::string("/api/v1/namespaces/kube-system/configmaps/") + kAccessMap;
}

AccessList list_in_map(const Json& map) {
  return parse_access_list(string_in(map, "/data/list"),
                           std::string("the ConfigMap kube-system/") + kAccessMap);
}

}  // namespace

AccessCopy own_access_copy(const Files& files) {
  return {paths::access_list, files.read(paths::access_list).value_or("")};
}

AccessCopy writable_access_copy(Files& files) {
  auto copy = own_access_copy(files);
  copy.write = [&files](const std::string& text) {
    files.make_dir(paths::state, 0700);
    files.write(paths::access_list, text, {0600});
  };
  return copy;
}

AccessList read_access(const std::vector<AccessCopy>& copies, const Client& api) {
  AccessList list;
  for (const auto& copy : copies) list.merge(parse_access_list(copy.text, copy.where));
  list.merge(list_in_map(api.get(map_path()).value_or(Json())));
  return list;
}

AccessList change_access(const std::vector<AccessCopy>& copies, Client& api, Time now,
                         const std::function<void(AccessList&)>& change) {
  auto list = read_access(copies, api);
  change(list);
  if (list.empty()) return list;
  list.drop_expired(now);
  const auto text = access_list_text(list);
  for (const auto& copy : copies)
    if (copy.text != text) copy.write(text);
  if (!api.get(map_path()))
    api.create_or_keep(config_map(names::kube_system, kAccessMap, {{"list", text}}));
  api.change(map_path(), [&](Json& map) {
    list.merge(list_in_map(map));  // another command may have written meanwhile
    list.drop_expired(now);
    map["data"]["list"] = access_list_text(list);
  });
  make_binding_changes(due_bindings(list, api, now), api);
  return list;
}

}  // namespace kcluster
