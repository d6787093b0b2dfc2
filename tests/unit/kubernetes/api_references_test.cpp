#include "kubernetes/api_references.h"

#include <catch2/catch.hpp>

namespace kcluster {

TEST_CASE("a pod's reference to an API object is named by its field") {
  const auto [spec, field] = GENERATE(table<const char*, const char*>({
      {R"({"imagePullSecrets": [{"name": "login"}]})", "imagePullSecrets"},
      {R"({"serviceAccountName": "edge"})", "serviceAccountName"},
      {R"({"initContainers": [{"envFrom": [{"configMapRef": {}}]}]})",
       "initContainers.envFrom.configMapRef"},
      {R"({"volumes": [{"name": "a", "rbd": {"secretRef": {}}}]})", "volumes.secretRef"},
      {R"({"volumes": [{"projected": {"sources": [{"serviceAccountToken": {}}]}}]})",
       "volumes.projected.sources.serviceAccountToken"},
      {R"({"serviceAccountName": "", "imagePullSecrets": [], "volumes": [{"hostPath": {}}]})", ""},
      {R"({"containers": [{"env": [{"valueFrom": {"fieldRef": {}}}]}], "volumes": 7})", ""},
  }));
  CHECK(api_reference_in({{"spec", Json::parse(spec)}}) == field);
}

}  // namespace kcluster
