#include <atomic>
#include <catch2/catch.hpp>

#include "observe/examine_parts.h"
#include "tests/unit/observe/examine_world.h"

namespace kcluster {
namespace {

constexpr const char* kSchedulerManifest = "/etc/kubernetes/manifests/kube-scheduler.yaml";
constexpr const char* kSchedulerText = R"(spec:
  containers:
  - name: kube-scheduler
    command: [kube-scheduler]
    readinessProbe:
      httpGet: {host: 127.0.0.1, port: 10259, path: /readyz, scheme: HTTPS}
)";

/// A scheduler that was healthy when the examination began.
struct ProbedScheduler : ExaminedWorld {
  ProbedScheduler() {
    files.write(kSchedulerManifest, kSchedulerText, {});
    seen.manifests = {{"kube-scheduler", kSchedulerManifest}};
    seen.components = {{"kube-scheduler", ""}};
    auto& container = seen.told.containers.emplace_back().container;
    container.name = "kube-scheduler";
    container.state = Container::State::running;
    const auto created = files.look(kSchedulerManifest)->modified + Seconds(1);
    container.created = std::chrono::nanoseconds(created.time_since_epoch()).count();
    http->answers = {{"/livez", {200, "ok", {}}}, {"/readyz", {200, "ok", {}}}};
  }

  std::string probe_fault_if_down_for(unsigned connections) {
    const auto down = std::make_shared<ToldHttp>();
    down->silence = "connection refused";
    auto changing = ports();
    std::atomic<unsigned> opened = 0;
    changing.http = [&](const Endpoint&) { return opened++ < connections ? down : http; };
    examine_starts(changing, seen);
    return seen.manifests[0].probe_fault;
  }

  Examination seen;
};

}  // namespace

TEST_CASE_METHOD(ProbedScheduler, "a probe that a healthy component does not serve is a fault") {
  http->answers.erase("/readyz");
  CHECK(probe_fault_if_down_for(0) ==
        "its readinessProbe of https://127.0.0.1:10259/readyz fails: it answers 404");
}

TEST_CASE_METHOD(ProbedScheduler, "the probe of a component that has just stopped is no fault") {
  CHECK(probe_fault_if_down_for(100).empty());
}

TEST_CASE_METHOD(ProbedScheduler, "the probe of a component that was restarting is no fault") {
  CHECK(probe_fault_if_down_for(1).empty());
}

}  // namespace kcluster
