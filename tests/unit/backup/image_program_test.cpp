#include "phases/backup/copy/image_program.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/json.h"
#include "cri/memory_cri.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"

namespace kcluster {
namespace {

/// A node with CRI-O. The fields of its store are those that skopeo writes.
struct CrioNode {
  CrioNode() {
    runtime->runtime.version = {"cri-o", "1.34.11", "v1"};
    runtime->runtime.image_root = store / "overlay-images";
    files.write(store / "overlay-images/images.json", R"([
      {"id": "1", "names": ["registry.k8s.io/etcd:3.5.21-0"], "layer": "old"},
      {"id": "2", "names": ["registry.k8s.io/etcd:3.6.4-0"], "layer": "top", "digest": "sha256:aa",
       "big-data-digests": {"manifest": "sha256:aa", "manifest-sha256:bb": "sha256:bb"}}])",
                {});
    files.write(store / "overlay-layers/layers.json", R"([
      {"id": "base"}, {"id": "old", "parent": "base"},
      {"id": "new", "parent": "old"}, {"id": "top", "parent": "new"}])",
                {});
    files.write(in_layer("old", "usr/local/bin/etcd"), "3.5", {0755});
    files.write(in_layer("new", "usr/local/bin/etcd"), "3.6", {0755});
    files.write(in_layer("top", "usr/local/bin/etcdctl"), "another program", {0755});
  }

  Path in_layer(const char* layer, const char* path) const {
    return store / "overlay" / layer / "diff" / path;
  }

  std::string program_of(const std::string& image) {
    MemorySystem system;
    const MemoryClock clock;
    Report report;
    const auto cri = [this](const std::string&) { return runtime; };
    copy_image_program(image, "etcd", "/copy", "",
                       {files, system, clock, report, {}, cri, {}, {}, {}});
    return files.read("/copy").value();
  }

  const Path store = "/data/containers";
  MemoryFiles files;
  std::shared_ptr<MemoryCri> runtime = std::make_shared<MemoryCri>();
};

}  // namespace

TEST_CASE("with CRI-O, a program comes from the highest layer of its image that has it") {
  CrioNode node;
  CHECK(node.program_of("registry.k8s.io/etcd:3.5.21-0") == "3.5");
  CHECK(node.program_of("registry.k8s.io/etcd:3.6.4-0") == "3.6");
  CHECK(node.program_of("registry.k8s.io/etcd:3.6.4-0@sha256:bb") == "3.6");
  CHECK_THROWS_WITH(node.program_of("registry.k8s.io/etcd:3.7.0-0"),
                    Catch::Contains("this node lacks"));
}

TEST_CASE("a link in a layer of CRI-O leads into the image, and never to the node's files") {
  CrioNode node;
  node.files.write("/opt/etcd", "the node's", {0755});
  node.files.link("/opt/etcd", node.in_layer("top", "usr/local/bin/etcd"));
  CHECK_THROWS_WITH(node.program_of("registry.k8s.io/etcd:3.6.4-0"),
                    Catch::Contains("has no program etcd"));
  node.files.link("/opt", node.in_layer("top", "opt"));
  CHECK_THROWS_WITH(node.program_of("registry.k8s.io/etcd:3.6.4-0"),
                    Catch::Contains("has no program etcd"));
  node.files.remove(node.in_layer("top", "opt"));
  node.files.write(node.in_layer("base", "opt/etcd"), "the image's", {0755});
  CHECK(node.program_of("registry.k8s.io/etcd:3.6.4-0") == "the image's");
}

}  // namespace kcluster
