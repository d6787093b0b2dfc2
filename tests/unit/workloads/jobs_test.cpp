#include <catch2/catch.hpp>

#include "tests/support/fake_api.h"
#include "tests/unit/workloads/cluster.h"
#include "workloads/survey.h"

namespace kcluster {
namespace {

using Catch::Contains;

constexpr const char* kStartsOver = "Job shop/import: its pod is stopped, and starts over\n";

/// The Job "import" on the workers w1 and w2; w1 is drained.
struct ImportJob {
  std::shared_ptr<FakeApi> server = std::make_shared<FakeApi>();
  std::vector<PlannedDrain> drains{{"w1"}};
  int pods = 0;

  explicit ImportJob(const std::string& job) {
    for (const std::string name : {"w1", "w2"})
      server->put("/api/v1/nodes/" + name, node_named(name));
    server->put("/apis/batch/v1/namespaces/shop/jobs/import", Json::parse(job));
  }
  ImportJob& on(const char* node, const char* more = "{}") {
    const auto name = "import-" + std::to_string(++pods);
    auto pod = pod_of("import", name, node, more);
    pod["metadata"]["ownerReferences"][0].update({{"kind", "Job"}, {"name", "import"}});
    server->put("/api/v1/namespaces/shop/pods/" + name, pod);
    return *this;
  }
  std::string forecast() const {
    Client api(server);
    std::string text;
    for (const auto& each : survey_impact(drains, api))
      text += (each.weight == Finding::Weight::error ? "REFUSED " : "") + each.name + ": " +
              each.what + "\n";
    return text;
  }
};

std::string forecast_with_rules(int backoff_limit, const std::string& rules) {
  return ImportJob(R"({"spec": {"backoffLimit": )" + std::to_string(backoff_limit) +
                   R"(, "podFailurePolicy": {"rules": [)" + rules + "]}}}")
      .on("w1")
      .forecast();
}

}  // namespace

TEST_CASE("a Job is refused when the eviction is one failure more than its backoffLimit") {
  CHECK(ImportJob(R"({"spec": {"backoffLimit": 0}})").on("w1").forecast() ==
        "REFUSED Job shop/import: it fails for good if its pod is evicted: the eviction counts as "
        "a failure, its backoffLimit is 0\n");
  CHECK(ImportJob(R"({"spec": {"backoffLimit": 1}})").on("w1").forecast() == kStartsOver);
}

TEST_CASE("a Job's earlier failures count, also those that its controller has not added up yet") {
  CHECK(ImportJob(R"({"status": {"failed": 5}})").on("w1").forecast() == kStartsOver);
  for (const auto* job :
       {R"({"status": {"failed": 6}})",
        R"({"status": {"failed": 5, "uncountedTerminatedPods": {"failed": ["a"]}}})"})
    CHECK_THAT(ImportJob(job).on("w1").forecast(),
               Contains("REFUSED") && Contains("backoffLimit is 6, and it already has 6"));
}

TEST_CASE("a Job's pods on all drained nodes count together, ready or not") {
  ImportJob job(R"({"spec": {"backoffLimit": 1}})");
  job.on("w1", kPending).on("w2").on("w1", R"({"status": {"phase": "Succeeded"}})");
  CHECK(job.forecast() == kStartsOver);
  job.drains.push_back({"w2"});
  CHECK_THAT(job.forecast(), Contains("REFUSED") && Contains("2 evictions count as failures"));
}

TEST_CASE("with backoffLimitPerIndex, the failures of the pod's own index count") {
  const auto* job = R"({"spec": {"backoffLimitPerIndex": 1}, "status": {"failed": 20}})";
  CHECK(ImportJob(job).on("w1").forecast() == kStartsOver);
  const auto* second_try = R"({"metadata": {"annotations": {
      "batch.kubernetes.io/job-completion-index": "4",
      "batch.kubernetes.io/job-index-failure-count": "1"}}})";
  CHECK_THAT(ImportJob(job).on("w1", second_try).forecast(),
             Contains("REFUSED") && Contains("index 4 has no retry left"));
}

TEST_CASE("the first rule of a podFailurePolicy that matches an eviction decides") {
  const auto on_disruption = [](const std::string& action) {
    return R"({"action": ")" + action + R"(", "onPodConditions": [{"type": "DisruptionTarget"}]})";
  };
  const auto fail_on = [](const std::string& how, const std::string& code) {
    return R"({"action": "FailJob", "onExitCodes": {"operator": ")" + how + R"(", "values": [)" +
           code + "]}}";
  };
  const auto ignore = on_disruption("Ignore");
  CHECK(forecast_with_rules(0, ignore + "," + fail_on("NotIn", "42")) == kStartsOver);
  CHECK(forecast_with_rules(0, fail_on("In", "42") + "," + ignore) == kStartsOver);
  for (const auto& rules : {on_disruption("FailJob"), on_disruption("FailIndex"),
                            fail_on("NotIn", "42") + "," + ignore})
    CHECK_THAT(forecast_with_rules(6, rules),
               Contains("REFUSED") && Contains("is evicted: its podFailurePolicy says Fail"));
  CHECK_THAT(forecast_with_rules(0, on_disruption("Count") + "," + ignore),
             Contains("backoffLimit is 0"));
  CHECK_THAT(forecast_with_rules(6, fail_on("In", "137")),
             Contains("is evicted and exits with code 137"));
}

TEST_CASE("a CronJob's Job is refused too, and its CronJob is named") {
  ImportJob job(R"({"metadata": {"ownerReferences": [{"kind": "CronJob", "name": "nightly"}]},
                    "spec": {"backoffLimit": 0}})");
  CHECK_THAT(job.on("w1").forecast(),
             Contains("REFUSED") && Contains("CronJob nightly does not repeat this run"));
}

TEST_CASE("a Job that has already failed holds up no drain") {
  ImportJob job(R"({"spec": {"backoffLimit": 0},
                    "status": {"conditions": [{"type": "FailureTarget", "status": "True"}]}})");
  CHECK_THAT(job.on("w1").forecast(), !Contains("REFUSED"));
}

}  // namespace kcluster
