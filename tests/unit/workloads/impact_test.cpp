#include "workloads/impact.h"

#include <catch2/catch.hpp>

#include "tests/support/fake_api.h"
#include "tests/unit/workloads/cluster.h"
#include "workloads/kubelet_settings.h"
#include "workloads/survey.h"

namespace kcluster {
namespace {

using Catch::Contains;

/// A tainted control plane and two workers; w1 is drained.
struct Forecasting {
  WorkloadSurvey survey;
  PlannedDrain drain{"w1"};

  Forecasting() {
    survey.placement.nodes = {
        {"c1", node_named("c1", kTainted)}, {"w1", node_named("w1")}, {"w2", node_named("w2")}};
  }
  void run(const std::string& app, std::initializer_list<const char*> nodes,
           const char* more = "{}") {
    auto& pods = survey.placement.pods;
    for (const auto* node : nodes)
      pods.emplace_back(pod_of(app, app + std::to_string(pods.size()), node, more));
  }
  void lose_w2() { survey.placement.nodes.erase("w2"); }
  void budget(int needed, int all) {
    survey.budgets.push_back({{"metadata", {{"namespace", "shop"}, {"name", "web"}}},
                              {"spec", {{"selector", {{"matchLabels", {{"app", "web"}}}}}}},
                              {"status",
                               {{"desiredHealthy", needed},
                                {"expectedPods", all},
                                {"disruptionsAllowed", all - needed}}}});
  }
  void webhook(const char* operation, const char* resource, const char* more = "{}") {
    auto hook = Json::parse(more);
    hook["name"] = "gate";
    hook["rules"] = Json::array(
        {{{"operations", {operation}}, {"apiGroups", {""}}, {"resources", {resource}}}});
    survey.webhooks.push_back(
        {hook, "shop", {{"matchLabels", {{"app", "web"}}}}, {{"team", "shop"}}});
  }
  std::string says() const {
    std::string text;
    for (const auto& each : forecast_impact(survey, {drain}))
      text += (each.weight == Finding::Weight::error ? "REFUSED " : "") + each.name + ": " +
              each.what + "\n";
    return text;
  }
};

}  // namespace

TEST_CASE_METHOD(Forecasting, "nobody notices the drain of replicas that can move") {
  run("web", {"w1", "w1"});
  run("elsewhere", {"w2"});
  run("broken", {"w1"}, kPending);
  budget(1, 2);
  webhook("*", "*");
  CHECK(says().empty());
}

TEST_CASE_METHOD(Forecasting, "a single replica is named by its Deployment") {
  run("web", {"w1"});
  CHECK_THAT(says(), Catch::StartsWith("Deployment shop/web: it has only one ready replica"));
}

TEST_CASE("a pod that fits nowhere else is named with the reason") {
  const auto [more, reason] = GENERATE(Catch::Generators::table<const char*, const char*>(
      {{R"({"spec": {"nodeSelector": {"kubernetes.io/hostname": "w1"}}})", "no other node accepts"},
       {R"({"spec": {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
          "nodeSelectorTerms": [{"matchExpressions": [
            {"key": "kubernetes.io/hostname", "operator": "NotIn", "values": ["w2"]}]}]}}}}})",
        "no other node accepts"},
       {R"({"spec": {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
          {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}]}}}})",
        "its anti-affinity"},
       {R"({"spec": {"containers": [{"ports": [{"hostPort": 80}]}]}})", "its host port"},
       {R"({"spec": {"volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]}})",
        "no other node has its local volume"},
       {kLarge, "no other node has room"}}));
  Forecasting cluster;
  cluster.survey.placement.volume_terms["shop/data"] = Json::parse(
      R"([{"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["w1"]}]}])");
  cluster.run("web", {"w1", "w2"}, more);
  CHECK_THAT(cluster.says(),
             Contains(std::string("it has fewer replicas until the node is back: ") + reason));
}

TEST_CASE_METHOD(Forecasting, "a tolerated taint is no obstacle") {
  lose_w2();
  run("dns", {"w1", "w1"},
      R"({"spec": {"tolerations": [{"key": "control-plane", "operator": "Exists"}]}})");
  CHECK(says().empty());
}

TEST_CASE_METHOD(Forecasting,
                 "a batch that takes all its nodes takes a workload down, but is not refused") {
  run("web", {"w1", "w2"});
  budget(1, 2);
  drain.beside = {"w1", "w2"};
  CHECK(says() ==
        "Deployment shop/web: it is down until the node is back: no other node accepts its pods\n");
}

TEST_CASE_METHOD(Forecasting, "a budget is refused if its pods cannot leave the only worker") {
  lose_w2();
  run("web", {"w1", "w1"});
  budget(1, 2);
  CHECK_THAT(says(),
             Contains("REFUSED PodDisruptionBudget shop/web: it needs 1 of 2 pods, and 2 of them"));
}

TEST_CASE_METHOD(Forecasting, "a budget that an operator moves is only a warning") {
  run("web", {"w1"});
  budget(1, 1);
  CHECK_THAT(says(), Contains("REFUSED"));
  SECTION("it owns the budget") {
    survey.budgets.back()["metadata"]["ownerReferences"] = Json::array({{{"kind", "Cluster"}}});
  }
  SECTION("it owns the pods") { survey.placement.pods.back().workload.kind = "InstanceManager"; }
  SECTION("it labels the primary") {
    run("web", {"w2"}, R"({"metadata": {"labels": {"app": "replica"}}})");
  }
  CHECK_THAT(says(), Contains("allows no eviction") && !Contains("REFUSED"));
}

TEST_CASE_METHOD(Forecasting, "a pod with two budgets cannot be evicted") {
  run("web", {"w1", "w2"});
  budget(1, 2);
  budget(1, 2);
  CHECK_THAT(says(), Contains("REFUSED Deployment shop/web: more than one"));
}

TEST_CASE_METHOD(Forecasting, "a webhook that checks its own only pod would never come back") {
  run("web", {"w1"});
  SECTION("it checks all pods") {
    webhook("CREATE", "pods");
    CHECK_THAT(says(), Contains("REFUSED webhook gate: ") && Contains("its own pods"));
  }
  SECTION("it spares its namespace") {
    webhook("CREATE", "pods", R"({"namespaceSelector": {"matchLabels": {"team": "other"}}})");
    CHECK_THAT(says(), Contains("webhook gate: the requests") && !Contains("REFUSED"));
  }
}

TEST_CASE_METHOD(Forecasting, "a webhook for nodes is refused only if its pod has no other place") {
  run("web", {"w1"});
  webhook("UPDATE", "nodes");
  CHECK_THAT(says(), !Contains("REFUSED"));
  lose_w2();
  CHECK_THAT(says(), Contains("REFUSED webhook gate: ") && Contains("could not be uncordoned"));
}

TEST_CASE("a policy that refuses a replacement is an error, a quota or an invalid copy is not") {
  const auto [status, message, refused] = GENERATE(Catch::Generators::table<int, const char*, bool>(
      {{403, "violates PodSecurity \"restricted:latest\"", true},
       {422, "ValidatingAdmissionPolicy 'limits' denied request", true},
       {400, "admission webhook \"gate\" denied the request", true},
       {403, "exceeded quota: compute", false},
       {422, "spec.containers[1].name: Duplicate value", false}}));
  const auto server = std::make_shared<FakeApi>();
  server->put("/api/v1/namespaces/shop/pods/web-1", pod_of("web", "web-1", "w1"));
  server->answer("/api/v1/namespaces/shop/pods", FakeApi::status(status, "", message));
  Client api(server);
  CHECK(survey_impact({{"w1"}}, api).size() == (refused ? 1 : 0));
}

TEST_CASE("kubelet settings are refused if they leave less than the node's pods request") {
  const auto fault_of = [](const char* after) {
    return pushed_out_pods(Json::object(), Json::parse(after), node_named("w1"),
                           {pod_of("web", "a", "w1", kLarge), pod_of("web", "b", "w1")})
        .value_or(Finding())
        .what;
  };
  CHECK(fault_of(R"({"systemReserved": {"memory": "512Mi"}, "maxPods": 2})").empty());
  CHECK_THAT(fault_of(R"({"systemReserved": {"memory": "1Gi"}})"),
             Contains("leave 1024Mi of memory, and its pods need 1536Mi"));
  CHECK_THAT(fault_of(R"({"evictionHard": {"memory.available": "50%"}})"), Contains("of memory"));
  CHECK_THAT(fault_of(R"({"maxPods": 1})"), Contains("need 2 pods"));
}

TEST_CASE("a checkpoint is outdated by another policy, and by what that policy reserves") {
  const auto outdated = [](const char* before, const char* after) {
    return outdated_checkpoints(Json::parse(before), Json::parse(after));
  };
  CHECK(outdated("{}", R"({"cpuManagerPolicy": "none", "reservedSystemCPUs": "0"})").empty());
  CHECK(outdated(R"({"memoryManagerPolicy": "Static"})", "{}") ==
        std::vector<std::string>{"memory_manager_state"});
  CHECK(outdated(R"({"cpuManagerPolicy": "static"})",
                 R"({"cpuManagerPolicy": "static", "reservedSystemCPUs": "1"})")
            .size() == 1);
}

}  // namespace kcluster
