#include "config/migrate.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "config/print.h"
#include "kubernetes/traits.h"

namespace kcluster {
namespace {

/// The value at a pointer, or null where a parent is missing or of another type.
Json* at(Json& root, std::string_view pointer) {
  const Json::json_pointer where{std::string(pointer)};
  return root.contains(where) ? &root[where] : nullptr;
}

void list_arguments(Json& root) {
  for (const auto pointer : kArgumentMaps) {
    Json* args = at(root, pointer);
    if (args == nullptr || !args->is_object()) continue;
    Json list = Json::array();
    for (const auto& [name, value] : args->items())
      list.push_back({{"name", name}, {"value", value}});
    *args = std::move(list);
  }
}

Json mapped_arguments(const Json& list) {
  Json map = Json::object();
  for (const auto& arg : list) {
    const auto name = string_in(arg, "/name");
    if (map.contains(name))
      throw Error("the argument " + name + " is given twice, which needs Kubernetes v1.31 or newer",
                  "give it once until the cluster is upgraded", Exit::usage);
    map[name] = string_in(arg, "/value");
  }
  return map;
}

void name_http_endpoints(Json& root) {
  if (Json* external = at(root, "/etcd/external"); external != nullptr && external->is_object())
    if (const auto endpoints = external->find("endpoints"); endpoints != external->end())
      (*external)["httpEndpoints"] = Json(*endpoints);
}

/// Takes a time limit out of its old place; its new place is the document's timeouts.
void move_limit(Json& from, const char* pointer, const char* key, Json& to, const char* name) {
  Json* parent = at(from, pointer);
  if (parent == nullptr || !parent->is_object() || !parent->contains(key)) return;
  const Json limit = (*parent)[key];
  parent->erase(key);
  const bool zero = limit == "0s" || limit == "0";
  if (!zero && (!to.contains("timeouts") || to["timeouts"].is_object()))
    to["timeouts"][name] = limit;
}

const Kind* current(const Kind& old) {
  for (const auto& kind : kinds_v1beta4())
    if (kind.role == old.role) return &kind;
  return &old;
}

Document& init_document(std::vector<Document>& documents) {
  if (auto* found = find(documents, Role::init)) return *found;
  Document made;
  made.kind = kinds_v1beta4().data();
  made.yaml.root = Json::object();
  documents.push_back(std::move(made));
  return documents.back();
}

}  // namespace

Json migrated_cluster(Json cluster) {
  if (cluster.value("apiVersion", Json()) != kOldApi) return cluster;
  cluster["apiVersion"] = kCurrentApi;
  list_arguments(cluster);
  if (Json* server = at(cluster, "/apiServer"); server != nullptr && server->is_object())
    server->erase("timeoutForControlPlane");
  return cluster;
}

Json stored_cluster(Json cluster) {
  if (does(string_in(cluster, "/kubernetesVersion"), Trait::reads_v1beta4)) return cluster;
  cluster["apiVersion"] = kOldApi;
  for (const auto pointer : kArgumentMaps)
    if (Json* args = at(cluster, pointer); args != nullptr && args->is_array())
      *args = mapped_arguments(*args);
  const auto defaults = cluster_configuration_json({});
  for (const auto* key :
       {"proxy", "encryptionAlgorithm", "certificateValidityPeriod", "caCertificateValidityPeriod"})
    if (cluster.value(key, Json()) == defaults.value(key, Json())) cluster.erase(key);
  cluster["apiServer"]["timeoutForControlPlane"] = "4m0s";
  return cluster;
}

std::string migrate_command(std::string_view source) {
  const bool plain = source.find_first_of(" \t'\"\\$`&|;<>()*?[]#~!{}") == source.npos;
  return "kcluster config migrate --old-config " +
         (plain ? std::string(source) : shell_quoted(source));
}

void migrate(std::vector<Document>& documents, Faults& faults) {
  const auto* cluster = find(documents, Role::cluster);
  const bool old_cluster = cluster != nullptr && cluster->old();
  for (auto& document : documents) {
    if (!document.old()) continue;
    faults.warning(document.yaml, "/apiVersion",
                   fmt::format("{} is deprecated and was removed in Kubernetes 1.37", kOldApi),
                   migrate_command(faults.source()));
    list_arguments(document.yaml.root);
    name_http_endpoints(document.yaml.root);
    move_limit(document.yaml.root, "/discovery", "timeout", document.yaml.root, "discovery");
    document.kind = current(*document.kind);
  }
  if (!old_cluster) return;
  auto& init = init_document(documents);
  move_limit(find(documents, Role::cluster)->yaml.root, "/apiServer", "timeoutForControlPlane",
             init.yaml.root, "controlPlaneComponentHealthCheck");
}

}  // namespace kcluster
