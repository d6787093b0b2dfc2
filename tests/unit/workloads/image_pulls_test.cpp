#include "workloads/image_pulls.h"

#include <catch2/catch.hpp>

#include "base/text.h"

using namespace kcluster;

TEST_CASE("a pull Secret's login goes only to the registry that it names") {
  const auto [key, image, fits] = GENERATE(table<std::string, std::string, bool>({
      {"https://index.docker.io/v1/", "nginx", true},
      {"docker.io", "bitnami/redis:7", true},
      {"docker.io", "quay.io/redis", false},
      {"*.example.org", "eu.example.org/web", true},
      {"*.example.org", "a.b.example.org/web", false},
      {"example.org", "example.org.evil.net/web", false},
      {"example.org:5000", "example.org/web", false},
      {"example.org:5000/team", "example.org:5000/team/web:1", true},
      {"example.org:5000/team", "example.org:5000/other/web:1", false},
  }));
  const Json auths{{key, {{"auth", base64("ana:a:b")}}}};
  const Json current{{"data", {{".dockerconfigjson", base64(Json{{"auths", auths}}.dump())}}}};
  const Json old{{"data", {{".dockercfg", base64(auths.dump())}}}};
  const std::vector<RegistryLogin> expected(fits ? 1 : 0, {"ana", "a:b"});
  INFO(key << " " << image);
  CHECK(logins_for(image, current) == expected);
  CHECK(logins_for(image, old) == expected);
  CHECK(logins_for(image, Json()).empty());
}
