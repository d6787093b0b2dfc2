#include "kube/merge_kubeconfig.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

constexpr const char* kLists[] = {"clusters", "contexts", "users"};
constexpr const char* kMarkName = "kcluster.dev";
constexpr const char* kControlPlaneMark = "kcluster.dev/control-plane";

Json* find_entry(Json& list, const std::string& name) {
  for (auto& entry : list)
    if (string_in(entry, "/name") == name) return &entry;
  return nullptr;
}

Json& entry_of(Json& list, const std::string& name) {
  auto* found = find_entry(list, name);
  return found ? *found : list.emplace_back(Json{{"name", name}});
}

/// No release takes a copy's entry for its original's.
std::string marked_uid(const ClusterOrigin& origin) {
  return origin.rehearsal ? "rehearsal-of-" + origin.uid : origin.uid;
}

/// "": there is none.
std::string own_name(const Json& document, const Kubeconfig& added, const ClusterOrigin& origin) {
  std::string rebuilt;
  for (const auto& cluster : list_in(document, "/clusters")) {
    const auto& mark = value_in(cluster, "/cluster/extensions/0");
    if (string_in(mark, "/name") != kMarkName) continue;
    const auto file = string_in(mark, "/extension/file");
    const bool same_server = string_in(cluster, "/cluster/server") == added.server;
    const bool other_file = !file.empty() && !origin.file.empty() && file != origin.file;
    if (string_in(mark, "/extension/uid") == marked_uid(origin) && (same_server || !other_file))
      return string_in(cluster, "/name");
    if (!origin.file.empty() && file == origin.file && same_server)
      rebuilt = string_in(cluster, "/name");
  }
  return rebuilt;
}

/// A name that a context refers to is taken even if nothing defines it.
std::string free_name(const std::string& wanted, const std::vector<Json>& documents) {
  std::set<std::string> taken;
  for (const auto& document : documents)
    for (const std::string list : kLists)
      for (const auto& entry : list_in(document, "/" + list))
        for (const auto* pointer : {"/name", "/context/cluster", "/context/user"})
          taken.insert(string_in(entry, pointer));
  auto name = wanted;
  for (int number = 2; taken.contains(name); ++number) name = wanted + "-" + std::to_string(number);
  return name;
}

bool share_a_certificate(const std::string& bundle, const std::string& other) {
  const auto certificates = attempt([&] { return Certificate::parse(bundle, "a kubeconfig"); });
  return certificates && std::ranges::any_of(*certificates, [&](const Certificate& each) {
           return other.find(each.pem()) != std::string::npos;
         });
}

/// The names of the clusters that were added for the control planes of that entry.
std::set<std::string> control_plane_entries(const Json& document, const std::string& name) {
  std::set<std::string> found;
  for (const auto& cluster : list_in(document, "/clusters"))
    if (const auto& mark = value_in(cluster, "/cluster/extensions/0");
        string_in(mark, "/name") == kControlPlaneMark && string_in(mark, "/extension/of") == name)
      found.insert(string_in(cluster, "/name"));
  return found;
}

void remove_entry(Json& list, const std::string& name) {
  const auto entry = std::find_if(
      list.begin(), list.end(), [&](const Json& each) { return string_in(each, "/name") == name; });
  if (entry != list.end()) list.erase(entry);
}

}  // namespace

void merge_control_plane_contexts(Json& document, const std::string& name,
                                  const std::map<std::string, Kubeconfig>& control_planes) {
  auto former = control_plane_entries(document, name);
  for (const auto& [node, config] : control_planes) {
    const auto own = name + "@" + node;
    if (former.erase(own) == 0 && free_name(own, std::vector<Json>(1, document)) != own) continue;
    auto& cluster = entry_of(document["clusters"], own)["cluster"];
    cluster.update(kubeconfig_json(config)["clusters"][0]["cluster"]);
    cluster["extensions"][0] = {{"name", kControlPlaneMark}, {"extension", {{"of", name}}}};
    if (auto& context = entry_of(document["contexts"], own)["context"]; context.is_null())
      context = {{"cluster", own}, {"user", name}};
  }
  for (const auto& gone : former) {
    remove_entry(document["clusters"], gone);
    remove_entry(document["contexts"], gone);
    if (string_in(document, "/current-context") == gone) document["current-context"] = name;
  }
}

void refresh_copies(Json& document, const Kubeconfig& admin) {
  const auto fresh = kubeconfig_json(admin);
  for (const auto& context : Json(list_in(document, "/contexts"))) {
    auto* cluster = find_entry(document["clusters"], string_in(context, "/context/cluster"));
    auto* user = find_entry(document["users"], string_in(context, "/context/user"));
    if (!cluster || !user || string_in(*user, "/name") != admin.user ||
        !value_in(*user, "/user").contains("client-certificate-data") ||
        string_in(*cluster, "/cluster/server") != admin.server ||
        !share_a_certificate(
            unbase64(string_in(*cluster, "/cluster/certificate-authority-data")).value_or(""),
            admin.authorities))
      continue;
    (*cluster)["cluster"].update(fresh["clusters"][0]["cluster"]);
    (*user)["user"] = fresh["users"][0]["user"];
  }
}

std::vector<std::string> refreshed_certificates(Json document, const std::string& ca,
                                                const std::string& file) {
  std::vector<std::string> found;
  for (const auto& context : Json(list_in(document, "/contexts"))) {
    const auto* cluster = find_entry(document["clusters"], string_in(context, "/context/cluster"));
    const auto* user = find_entry(document["users"], string_in(context, "/context/user"));
    if (cluster == nullptr || user == nullptr) continue;
    const auto& mark = value_in(*cluster, "/cluster/extensions/0");
    const auto trusted = unbase64(string_in(*cluster, "/cluster/certificate-authority-data"));
    const bool is_saved = string_in(mark, "/name") == kMarkName &&
                          string_in(*user, "/name") == string_in(*cluster, "/name") &&
                          !string_in(mark, "/extension/uid").starts_with("rehearsal-");
    const bool is_this_cluster = ca.empty() ? string_in(mark, "/extension/file") == file
                                            : share_a_certificate(trusted.value_or(""), ca);
    const auto pem = unbase64(string_in(*user, "/user/client-certificate-data")).value_or("");
    if (is_this_cluster && !pem.empty() &&
        (is_saved || string_in(*user, "/name") == "kubernetes-admin"))
      found.push_back(pem);
  }
  return found;
}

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

bool has_own_entry(const Json& document, const Kubeconfig& cluster, const ClusterOrigin& origin) {
  return !own_name(document, cluster, origin).empty();
}

Json own_entry_user(Json document, const Kubeconfig& cluster, const ClusterOrigin& origin) {
  const auto name = own_name(document, cluster, origin);
  const auto* user = name.empty() ? nullptr : find_entry(document["users"], name);
  return user == nullptr ? Json() : value_in(*user, "/user");
}

std::string merge_kubeconfig(Json& document, const Kubeconfig& added, const ClusterOrigin& origin,
                             const std::vector<Json>& others) {
  auto all = others;
  all.push_back(document);
  auto name = own_name(document, added, origin);
  if (name.empty()) name = free_name(added.cluster + (origin.rehearsal ? "-rehearsal" : ""), all);
  const auto fresh = kubeconfig_json(added);
  auto& cluster = entry_of(document["clusters"], name)["cluster"];
  cluster.update(fresh["clusters"][0]["cluster"]);
  auto& mark = cluster["extensions"][0];
  mark["name"] = kMarkName;
  mark["extension"]["uid"] = marked_uid(origin);
  if (!origin.file.empty()) mark["extension"]["file"] = origin.file;
  entry_of(document["users"], name)["user"] = fresh["users"][0]["user"];
  if (auto& context = entry_of(document["contexts"], name)["context"]; context.is_null())
    context = {{"cluster", name}, {"user", name}};
  const auto has_current = [](const Json& each) {
    return !string_in(each, "/current-context").empty();
  };
  if (!origin.rehearsal && std::ranges::none_of(all, has_current))
    document["current-context"] = name;
  return name;
}

}  // namespace kcluster
