#include "phases/upgrade/user_static_pods.h"

#include <catch2/catch.hpp>

#include "cri/memory_cri.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "kubernetes/paths.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

/// The node w1 runs the static pod "edge", and has the manifest of "idle", which does not run.
struct NodeWithStaticPods {
  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  Time edge_stops = Time::max();
  ReadPorts ports{files, system, clock, [this](const std::string&) { return runtime(); }};

  NodeWithStaticPods() {
    CertificateSpec spec;
    spec.subject.common_name = "system:node:w1";
    files.write(Path(paths::kubelet_pki) / "kubelet-client-current.pem",
                Certificate::authority(spec, Key::make(Algorithm::ecdsa_p256)).pem(), {0600});
    for (const std::string name : {"edge", "idle"})
      files.write(Path(paths::manifests) / (name + ".yaml"),
                  "{apiVersion: v1, kind: Pod, metadata: {name: " + name + "}}", {0600});
    note_user_static_pods(ports, files);
  }

  std::shared_ptr<const Cri> runtime() const {
    auto cri = std::make_shared<MemoryCri>();
    cri->runtime.containers = {
        {.pod_name = "edge-w1",
         .pod_namespace = "default",
         .state = clock.now() < edge_stops ? Container::State::running : Container::State::exited}};
    return cri;
  }
};

}  // namespace

TEST_CASE("a static pod that did not run before the kubelet's upgrade need not run after it") {
  NodeWithStaticPods node;
  CHECK_NOTHROW(await_user_static_pods(node.ports, node.files));
}

TEST_CASE("a static pod that the new kubelet stops fails the upgrade until its manifest is gone") {
  NodeWithStaticPods node;
  node.edge_stops = node.clock.now() + Seconds(5);
  const auto names_it = Catch::Contains("default/edge ran before the kubelet's restart");
  CHECK_THROWS_WITH(await_user_static_pods(node.ports, node.files), names_it);
  note_user_static_pods(node.ports, node.files);  // the same command again
  CHECK_THROWS_WITH(await_user_static_pods(node.ports, node.files), names_it);
  node.files.remove(Path(paths::manifests) / "edge.yaml");
  CHECK_NOTHROW(await_user_static_pods(node.ports, node.files));
}

}  // namespace kcluster
