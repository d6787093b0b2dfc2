#pragma once
#include <memory>
#include <string>

#include "base/json.h"
#include "http/memory_http.h"
#include "kube/client.h"

namespace kcluster {

/// The API server of a backup's copy. It has the namespace "shop", and no Secrets or ConfigMaps.
class CopyApi {
 public:
  CopyApi() {
    const auto resource = [](const char* plural, const char* kind, bool is_namespaced) {
      return Json{
          {"name", plural}, {"kind", kind}, {"namespaced", is_namespaced}, {"verbs", {"watch"}}};
    };
    serve("/api/v1",
          {{"resources",
            {resource("namespaces", "Namespace", false), resource("secrets", "Secret", true),
             resource("configmaps", "ConfigMap", true)}}});
    const Json version{{"groupVersion", "apiextensions.k8s.io/v1"}};
    const Json group{{"name", "apiextensions.k8s.io"}, {"versions", Json::array({version})}};
    serve("/apis", {{"groups", Json::array({group})}});
    const auto definitions =
        resource("customresourcedefinitions", "CustomResourceDefinition", false);
    serve("/apis/apiextensions.k8s.io/v1", {{"resources", Json::array({definitions})}});
    add("/api/v1/namespaces", "shop");
  }

  /// `collection` is the path of its list.
  void add(const std::string& collection, const std::string& name, Json object = Json::object()) {
    const auto path = collection + "/" + name;
    object["metadata"]["name"] = name;
    object["metadata"]["uid"] = path;
    if (collection.find("/namespaces/shop/") != std::string::npos)
      object["metadata"]["namespace"] = "shop";
    http->put(path, object);
  }

  void define(const std::string& group, const std::string& plural, const std::string& kind,
              const std::string& scope, const std::string& established = "True") {
    const Json version{{"name", "v1"}, {"served", true}, {"storage", true}};
    const Json condition{{"type", "Established"}, {"status", established}};
    add("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", plural + "." + group,
        {{"spec",
          {{"group", group},
           {"scope", scope},
           {"names", {{"plural", plural}, {"kind", kind}}},
           {"versions", Json::array({version})}}},
         {"status", {{"conditions", Json::array({condition})}}}});
  }

  void fail(const std::string& path, int status, const std::string& message) {
    http->answer(path, {status, Json{{"kind", "Status"}, {"message", message}}.dump(), {}});
  }

  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  Client client{http};

 private:
  void serve(const std::string& path, const Json& body) {
    http->answer(path, {200, body.dump(), {}});
  }
};

}  // namespace kcluster
