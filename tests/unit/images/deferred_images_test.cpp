#include <catch2/catch.hpp>

#include "base/error.h"
#include "cri/memory_cri.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "http/memory_http.h"
#include "phases/images/bundle.h"

namespace kcluster {
namespace {

constexpr const char* kServer = "r.example/kube-apiserver:v1";
constexpr const char* kDns = "r.example/coredns/coredns:v2";

struct PullingCri : MemoryCri {
  std::string unavailable;

  void pull(const std::string& image) override {
    if (image == unavailable) throw Error("not found");
    MemoryCri::pull(image);
  }
};

struct PullingNode {
  MemoryFiles files;
  MemorySystem system;
  MemoryClock clock;
  Report report;
  std::shared_ptr<PullingCri> cri = std::make_shared<PullingCri>();
  std::shared_ptr<MemoryHttp> registry = std::make_shared<MemoryHttp>();
  Ports ports{files,
              system,
              clock,
              report,
              [this](const Endpoint&) { return registry; },
              [this](const std::string&) { return cri; }};
  PullPlan plan{.images = {kServer, kDns}, .deferrable = {kDns}};

  void registry_answers(int status, const char* body = R"({"schemaVersion": 2})") const {
    registry->answer("/v2/coredns/coredns/manifests/v2", {status, body, {}});
  }
  void preflight() { provide_images(plan, "", ports); }
};

}  // namespace

TEST_CASE("an addon's image that its registry confirms is pulled after preflight") {
  PullingNode node;
  node.registry_answers(200);
  node.preflight();
  CHECK(node.cri->has_image(kServer));
  CHECK_FALSE(node.cri->has_image(kDns));
  pull_deferred_images(node.plan, "", node.ports);
  CHECK(node.cri->has_image(kDns));
}

TEST_CASE("any other is pulled by preflight, which fails if it cannot be") {
  PullingNode node;
  SECTION("the registry does not have it") { node.registry_answers(404); }
  SECTION("the registry wants a login") { node.registry_answers(401); }
  SECTION("something else answers") { node.registry_answers(200, "<html>Please log in</html>"); }
  SECTION("nothing shows that the runtime reaches that registry") {
    node.registry_answers(200);
    node.cri->know(kServer);
  }
  node.cri->unavailable = kDns;
  CHECK_THROWS_AS(node.preflight(), Error);
  node.cri->unavailable.clear();
  node.preflight();
  CHECK(node.cri->has_image(kDns));
}

}  // namespace kcluster
