// A new machine's containerd may be of another version, so only the registries' tables move over.
#include <catch2/catch.hpp>

#include "manifest/containerd_toml.h"

namespace kcluster {
namespace {

constexpr const char* kOwnOfVersion3 = R"(version = 3
root = '/var/lib/containerd'
[plugins.'io.containerd.cri.v1.images'.registry]
  config_path = ''
[plugins.'io.containerd.cri.v1.runtime']
  enable_cdi = true
)";

}  // namespace

TEST_CASE("archived mirrors and logins get the table's name of the machine's format") {
  const auto text = with_registry_settings(kOwnOfVersion3, R"(version = 2
root = "/data/containerd"
[plugins."io.containerd.grpc.v1.cri".registry.mirrors."docker.io"]
  endpoint = ["https://mirror.example"]
[plugins."io.containerd.grpc.v1.cri".containerd]
  snapshotter = "zfs"
)");
  CHECK(text == R"(version = 3
root = '/var/lib/containerd'
[plugins.'io.containerd.cri.v1.runtime']
  enable_cdi = true
[plugins."io.containerd.cri.v1.images".registry.mirrors."docker.io"]
  endpoint = ["https://mirror.example"]
)");
}

TEST_CASE("a containerd that reads no hosts files is pointed to them, once") {
  const auto own = GENERATE(as<std::string>{}, kOwnOfVersion3, "", "version = 2\n");
  const auto text = with_registry_settings(own, "");
  CHECK(names_hosts_directory(text));
  CHECK(with_registry_settings(text, "") == text);
}

}  // namespace kcluster
