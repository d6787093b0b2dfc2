#include "observe/services.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "host/memory_system.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/paths.h"
#include "status/api_balancer.h"

namespace kcluster {
namespace {

using Sentences = std::vector<std::string>;

/// As systemd 252 prints it.
constexpr const char* kShownServices =
    "MainPID=612\n"
    "ExecStart={ path=/usr/sbin/haproxy ; argv[]=/usr/sbin/haproxy -Ws ; ignore_errors=no }\n"
    "Id=kcluster-api-balancer.service\nWantedBy=multi-user.target\nActiveState=active\n\n"
    "MainPID=700\n"
    "ExecStartPre={ path=/opt/optional ; argv[]=/opt/optional ; ignore_errors=yes }\n"
    "ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet ; ignore_errors=no }\n"
    "Id=kubelet.service\nWantedBy=multi-user.target\n";

struct WorkerWithBalancer {
  MemoryFiles files;
  MemorySystem system;

  WorkerWithBalancer() {
    for (const auto* path : {paths::kubelet_conf, kPackagedKubelet, api_balancer::haproxy})
      files.write(path, "", {0755});
    files.write(api_balancer_state_path(), R"({"servers": ["10.0.0.1:6443"]})", {0600});
    system.machine.unit_files = {{"kubelet", "enabled"}, {"kcluster-api-balancer", "enabled"}};
    system.machine.active = {"kubelet", "kcluster-api-balancer"};
    system.machine.programs["systemctl"] = {0, kShownServices, ""};
  }

  Sentences faults() const {
    Sentences all;
    for (const auto& each : service_faults(observe_services(files, system, {})))
      all.push_back(each.what);
    return all;
  }
  bool survives(RestartOf restarted) const {
    return restart_obstacles(observe_services(files, system, {}), restarted).empty();
  }
};

}  // namespace

TEST_CASE("a balancer that runs without its program survives anything but a reboot") {
  WorkerWithBalancer node;
  CHECK(node.faults().empty());
  node.files.remove(api_balancer::haproxy);
  CHECK(node.faults() == Sentences{"the API balancer cannot start: /usr/sbin/haproxy is missing"});
  CHECK(node.survives(RestartOf::kubelet));
  CHECK_FALSE(node.survives(RestartOf::machine));
}

TEST_CASE("a balancer that kcluster has not set up is not judged") {
  WorkerWithBalancer node;
  node.system.unit(api_balancer::unit, UnitAction::stop);
  CHECK(node.faults() == Sentences{"the API balancer is not running"});
  node.files.remove(api_balancer_state_path());
  CHECK(node.faults().empty());
}

TEST_CASE("a disabled kubelet would not come back from a reboot, and a stopped one would") {
  WorkerWithBalancer node;
  node.system.unit(kKubeletUnit, UnitAction::stop);
  CHECK(node.survives(RestartOf::machine));
  node.system.unit(kKubeletUnit, UnitAction::disable);
  CHECK(node.faults() == Sentences{"the kubelet is stopped and disabled"});
  CHECK_FALSE(node.survives(RestartOf::machine));
}

TEST_CASE("a kubelet whose program or certificate file is gone would not start again") {
  WorkerWithBalancer node;
  SECTION("program") { node.files.remove(kPackagedKubelet); }
  SECTION("certificate") {
    node.files.write(paths::kubelet_conf, "users: [{user: {client-certificate: /gone}}]", {0600});
  }
  CHECK(restart_would_lose_kubelet(observe_services(node.files, node.system, {})));
}

TEST_CASE("a kubelet is not called stopped while a command or systemd is about to start it") {
  WorkerWithBalancer node;
  node.system.unit(kKubeletUnit, UnitAction::stop);
  REQUIRE(node.faults() == Sentences{"the kubelet is not running"});
  SECTION("an upgrade or a restore") { node.files.write(paths::rest, "{}", {0600}); }
  SECTION("systemd") { node.system.machine.programs["systemctl"].out += "ActiveState=activating"; }
  CHECK(node.faults().empty());
}

TEST_CASE("a service that keeps crashing is named, also in the moment after its restart") {
  WorkerWithBalancer node;
  auto& shown = node.system.machine.programs["systemctl"].out;
  node.system.unit(kKubeletUnit, UnitAction::restart);
  const auto faults_after = [&](Seconds running) {
    const auto now = node.system.running_since(kKubeletUnit).value() + running;
    return service_faults(observe_services(node.files, node.system, now));
  };
  CHECK(faults_after(Seconds(1)).empty());
  shown += "NRestarts=4\n";
  REQUIRE(faults_after(Seconds(1)).size() == 1);
  CHECK(faults_after(Seconds(1)).front().what == "the kubelet keeps crashing");
  CHECK(faults_after(Seconds(60)).empty());
  shown += "ActiveState=activating\nSubState=auto-restart\n";
  CHECK(faults_after(Seconds(60)).size() == 1);
}

}  // namespace kcluster
