#include "kubernetes/image_name.h"

#include <catch2/catch.hpp>

#include "kubernetes/systems.h"

namespace kcluster {

TEST_CASE("an image has the name under which a runtime stores it") {
  const auto [written, stored] = GENERATE(table<std::string, std::string>({
      {"nginx", "docker.io/library/nginx:latest"},
      {"nginx:1.27", "docker.io/library/nginx:1.27"},
      {"docker.io/nginx", "docker.io/library/nginx:latest"},
      {"index.docker.io/grafana/loki:3", "docker.io/grafana/loki:3"},
      {"grafana/loki", "docker.io/grafana/loki:latest"},
      {"registry.k8s.io/pause:3.10", "registry.k8s.io/pause:3.10"},
      {"localhost/a", "localhost/a:latest"},
      {"harbor:5000/team/a", "harbor:5000/team/a:latest"},
      {"harbor:5000/a:1@sha256:ab", "harbor:5000/a@sha256:ab"},
      {"quay.io/a@sha256:ab", "quay.io/a@sha256:ab"},
  }));
  CHECK(stored_image_name(written) == stored);
}

TEST_CASE("neither a digest nor a registry's port is an image's tag") {
  const auto [image, repository, tag] = GENERATE(table<std::string, std::string, std::string>({
      {"registry.k8s.io/etcd:3.6.8-0", "registry.k8s.io/etcd", "3.6.8-0"},
      {"harbor:5000/etcd:v3.6.8@sha256:ab", "harbor:5000/etcd", "v3.6.8"},
      {"harbor:5000/etcd@sha256:ab", "harbor:5000/etcd", ""},
      {"harbor:5000/etcd", "harbor:5000/etcd", ""},
  }));
  CHECK(image_repository(image) == repository);
  CHECK(image_tag(image) == tag);
}

TEST_CASE("a system is named after its os-release, however that is quoted") {
  CHECK(system_name("ID_LIKE=debian\nVERSION_ID=\"24.04\"\r\nID=ubuntu\n", "arm64") ==
        "ubuntu-24.04/arm64");
  CHECK(find_system("ubuntu-24.04/arm64").value().codename == "noble");
  for (const auto* name : {"ubuntu-24.04", "ubuntu-20.04/amd64", "debian-12/s390x", ""})
    CHECK_FALSE(find_system(name));
}

}  // namespace kcluster
