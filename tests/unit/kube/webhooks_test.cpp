#include "kube/webhooks.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "kube/objects.h"
#include "kube/refusal.h"
#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

const std::string kAdmission = "/apis/admissionregistration.k8s.io/v1/";
constexpr const char* kFailing =
    "Internal error occurred: failed calling webhook \"deny.example.com\": failed to call webhook: "
    "Post \"https://guard.policy.svc:443/?timeout=10s\": no endpoints available for service "
    "\"guard\"";

struct Cluster {
  std::shared_ptr<FakeApi> http = std::make_shared<FakeApi>();
  MemoryClock clock;
  Client api{http};
  Json hook{{"name", "deny.example.com"},
            {"failurePolicy", "Fail"},
            {"clientConfig", {{"service", {{"namespace", "policy"}, {"name", "guard"}}}}},
            {"rules", {{{"apiGroups", {"*"}}, {"resources", {"*"}}}}}};

  void put(const std::string& list = "mutatingwebhookconfigurations") {
    http->put(kAdmission + list + "/guard",
              {{"metadata", {{"name", "guard"}}}, {"webhooks", {hook}}});
  }
  void serve() {
    http->put("/apis/discovery.k8s.io/v1/namespaces/policy/endpointslices/guard-1",
              {{"metadata",
                {{"name", "guard-1"},
                 {"namespace", "policy"},
                 {"labels", {{"kubernetes.io/service-name", "guard"}}}}},
               {"endpoints", {{{"addresses", {"10.244.0.9"}}}}}});
  }
};

}  // namespace

TEST_CASE("a webhook without endpoints is found, mutating or validating, with what removes it") {
  Cluster cluster;
  cluster.put(GENERATE("mutatingwebhookconfigurations", "validatingwebhookconfigurations"));
  const auto found = dead_webhooks(cluster.api);
  REQUIRE(found.size() == 1);
  CHECK(found[0].name == "guard");
  CHECK(found[0].service == "policy/guard");
  CHECK(found[0].concerns_cluster);
  CHECK_THAT(found[0].remedy(),
             Catch::Contains("kubectl delete") && Catch::Contains("webhookconfiguration guard"));
  cluster.serve();
  CHECK(dead_webhooks(cluster.api).empty());
}

TEST_CASE("one that may be ignored keeps nobody") {
  Cluster cluster;
  cluster.hook["failurePolicy"] = "Ignore";
  cluster.put();
  CHECK(dead_webhooks(cluster.api).empty());
}

TEST_CASE("one that is asked about other things, or not in kube-system, keeps no upgrade") {
  Cluster cluster;
  SECTION("custom resources alone") { cluster.hook["rules"][0]["apiGroups"] = {"example.com"}; }
  SECTION("other namespaces alone") {
    cluster.hook["namespaceSelector"]["matchExpressions"] =
        Json::array({{{"key", "kubernetes.io/metadata.name"},
                      {"operator", "NotIn"},
                      {"values", {"kube-system"}}}});
  }
  cluster.put();
  const auto found = dead_webhooks(cluster.api);
  REQUIRE(found.size() == 1);
  CHECK_FALSE(found[0].concerns_cluster);
}

TEST_CASE("a policy that denies the dry run has responded, and one that cannot be called has not") {
  struct Answering : FakeApi {
    std::string message;
    Response send(const Request&) override { return status(400, "BadRequest", message); }
  };
  const auto http = std::make_shared<Answering>();
  Client api(http);
  http->message = "admission webhook \"labels.example.com\" denied the request: no owner label";
  CHECK(failing_webhooks(api, *http).empty());
  http->message = "failed calling webhook \"labels.example.com\": EOF";
  CHECK(failing_webhooks(api, *http).size() == 1);
}

TEST_CASE("one that is served and fails all the same shows in a dry run") {
  Cluster cluster;
  cluster.put();
  cluster.serve();
  struct Failing : FakeApi {
    std::shared_ptr<FakeApi> below;
    Response get(const std::string& path) const override { return below->get(path); }
    Response send(const Request& request) override {
      CHECK(request.path.ends_with("?dryRun=All"));
      return status(500, "InternalError", "failed calling webhook \"deny.example.com\": EOF");
    }
  };
  const auto failing = std::make_shared<Failing>();
  failing->below = cluster.http;
  Client api(failing);
  const auto found = blocking_webhooks(api);
  REQUIRE(found.size() == 1);
  CHECK(found[0].kind == "MutatingWebhookConfiguration");
  CHECK_THAT(found[0].what(), Catch::Contains("EOF") && Catch::Contains("policy/guard"));
}

TEST_CASE("a webhook that does not support dry runs is not to blame for saying so") {
  CHECK(blamed_webhook("admission webhook \"a.b\" does not support dry run").empty());
  CHECK(blamed_webhook("admission webhook \"a.b\" denied the request: no") == "a.b");
  CHECK(blamed_webhook(kFailing) == "deny.example.com");
  CHECK(blamed_webhook("forbidden").empty());
}

TEST_CASE("a write that a webhook fails names its configuration, service and removal") {
  Cluster cluster;
  cluster.put();
  const auto map = config_map("kube-system", "a", {});
  cluster.http->scripted = {FakeApi::status(500, "InternalError", kFailing)};
  try {
    cluster.api.create_or_keep(map);
    FAIL("it was not refused");
  } catch (const Silence& silence) {
    CHECK_THAT(silence.what(), Catch::Contains("MutatingWebhookConfiguration guard") &&
                                   Catch::Contains("policy/guard"));
    CHECK_THAT(silence.remedy,
               Catch::Contains("kubectl delete mutatingwebhookconfiguration guard"));
  }
  cluster.http->scripted = {FakeApi::status(
      403, "Forbidden", "admission webhook \"deny.example.com\" denied the request")};
  try {
    cluster.api.create_or_keep(map);
    FAIL("it was not refused");
  } catch (const Refusal& refusal) {
    CHECK_THAT(refusal.remedy,
               Catch::Contains("kubectl delete mutatingwebhookconfiguration guard"));
  }
}

TEST_CASE("a wait in vain names the webhook that kept others from writing") {
  Cluster cluster;
  const auto wait = [&] {
    await_written(cluster.api, cluster.clock, "the node", Seconds(1),
                  [] { return std::optional<std::string>("it is not there"); });
  };
  CHECK_THROWS_WITH(wait(), Catch::Contains("it is not there") && !Catch::Contains("webhook"));
  cluster.put();
  CHECK_THROWS_WITH(wait(), Catch::Contains("it is not there") &&
                                Catch::Contains("MutatingWebhookConfiguration guard"));
}

}  // namespace kcluster
