#include "kube/merge_kubeconfig.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/yaml.h"

namespace kcluster {
namespace {

constexpr const char* kLists[] = {"clusters", "contexts", "users"};

Json* find_entry(Json& list, const std::string& name) {
  for (auto& entry : list)
    if (string_in(entry, "/name") == name) return &entry;
  return nullptr;
}

Json& entry_of(Json& list, const std::string& name) {
  auto* found = find_entry(list, name);
  return found ? *found : list.emplace_back(Json{{"name", name}});
}

std::string name_for(Json& document, const std::string& wanted, const Json& mark) {
  for (const auto& cluster : document["clusters"])
    if (value_in(cluster, "/cluster/extensions/0") == mark) return string_in(cluster, "/name");
  auto name = wanted;
  const auto taken = [&](const char* list) { return find_entry(document[list], name) != nullptr; };
  for (int number = 2; std::ranges::any_of(kLists, taken); ++number)
    name = wanted + "-" + std::to_string(number);
  return name;
}

}  // namespace

Json read_user_kubeconfig(const Path& path, const Files& files) {
  const auto documents = read_yaml(files.read(path).value_or(""), path.string());
  if (documents.empty()) return {{"apiVersion", "v1"}, {"kind", "Config"}};
  const auto& root = documents.front().root;
  const auto is_list = [&](const char* key) {
    return !root.contains(key) || root[key].is_null() || root[key].is_array();
  };
  if (documents.size() == 1 && string_in(root, "/kind") == "Config" &&
      std::ranges::all_of(kLists, is_list))
    return root;
  throw Error(path.string() + " is not a kubeconfig", "name another file with --kubeconfig",
              Exit::usage);
}

std::string merge_kubeconfig(Json& document, const Kubeconfig& added, const std::string& uid) {
  const Json mark{{"name", "kcluster.dev"}, {"extension", {{"uid", uid}}}};
  auto name = name_for(document, added.cluster, mark);
  const auto fresh = kubeconfig_json(added);
  auto& cluster = entry_of(document["clusters"], name)["cluster"];
  cluster.update(fresh["clusters"][0]["cluster"]);
  cluster["extensions"][0] = mark;
  entry_of(document["users"], name)["user"] = fresh["users"][0]["user"];
  if (auto& context = entry_of(document["contexts"], name)["context"]; context.is_null())
    context = {{"cluster", name}, {"user", name}};
  if (string_in(document, "/current-context").empty()) document["current-context"] = name;
  return name;
}

}  // namespace kcluster
