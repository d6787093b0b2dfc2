#include "phases/images/own_images.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr const char* kVipPod = R"(apiVersion: v1
kind: Pod
metadata: {name: vip}
spec: {containers: [{name: vip, image: r.example/vip:v1}]}
)";

}  // namespace

TEST_CASE("the images of static pods are found wherever the kubelet reads them") {
  MemoryFiles files;
  files.write("/srv/pods/vip.yaml", kVipPod, {});
  SECTION("by its configuration") {
    files.write(paths::kubelet_config, "staticPodPath: /srv/pods\n", {});
  }
  SECTION("from a single file") {
    files.write(paths::kubelet_config, "staticPodPath: /srv/pods/vip.yaml\n", {});
  }
  SECTION("by a flag, which outweighs the configuration") {
    files.write(paths::kubelet_config, "staticPodPath: /etc/kubernetes/manifests\n", {});
    files.write(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=--pod-manifest-path=/srv/pods\n", {});
  }
  SECTION("by a drop-in of its configuration") {
    files.write(paths::kubelet_defaults, "KUBELET_EXTRA_ARGS=--config-dir=/etc/kubelet.d\n", {});
    files.write("/etc/kubelet.d/10-pods.conf", "staticPodPath: /srv/pods\n", {});
  }
  SECTION("from the first of several documents") {
    files.write("/etc/kubernetes/manifests/vip.yaml", std::string(kVipPod) + "---\na: b\n", {});
  }
  CHECK(static_pod_images(files) ==
        std::multimap<std::string, std::string>{{"vip", "r.example/vip:v1"}});
}

}  // namespace kcluster
