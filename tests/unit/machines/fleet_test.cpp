#include "machines/fleet.h"

#include <catch2/catch.hpp>

#include "host/dialog.h"
#include "host/interrupt.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "machines/apply.h"

using namespace kcluster;
using Catch::Contains;

namespace {

using Action = MachineAction::Kind;
using Lines = std::vector<std::string>;

/// An agent whose steps end as its first argument says. Its cluster is always healthy.
constexpr const char* kScriptedAgent = R"sh(
status='{\"cluster\":{\"endpoint\":\"e\"},\"components\":[{\"well\":true}]}'
while read -r request; do
  case $0:$request in
    *:) ;;
    hangs-up:*'"op":"step"'*) exit ;;
    fails:*'"op":"step"'*) printf '%s\n' '{"result":{"exit":1,"out":"","err":"error: broken"}}' ;;
    locked:*'"op":"lock"'*) echo '{"error":"somebody else is working here"}' ;;
    *) printf '{"result":{"exit":0,"out":"%s","err":""}}\n' "$status" ;;
  esac
done)sh";

/// The control planes c0 and c1 and the workers w0 and w1, all members of one cluster.
struct ScriptedFleet {
  explicit ScriptedFleet(const std::string& machine = {}, const std::string& fault = {})
      : behaviour{{machine, fault}} {
    survey.leader = "c0";
    for (const std::string name : {"c0", "c1", "w0", "w1"}) {
      MachineSpec spec{name, "10.0.0.1", name[0] == 'c'};
      spec.ssh.host = name;
      file.machines.push_back(spec);
      survey.machines.push_back({spec, MachineFacts{.program = "kcluster", .node = name}});
    }
  }

  std::unique_ptr<Dialog> open(const SshTarget& target, const std::function<void()>& responds) {
    const std::lock_guard guard(mutex);
    if (behaviour[target.host] == "off") throw Unreachable("it is unreachable");
    responds();
    return std::make_unique<Dialog>(Lines{"sh", "-c", kScriptedAgent, behaviour[target.host]},
                                    std::stop_token());
  }

  void record(const std::string& machine, const Json& event) {
    const std::lock_guard guard(mutex);
    events.push_back(machine + " " + event.at("event").get<std::string>());
  }

  /// Each stage has one action for each of its machines.
  bool apply(const std::vector<Lines>& stages, Action kind, bool disruptive) {
    ApplyPlan plan;
    for (const auto& machines : stages) {
      plan.stages.push_back({.disruptive = disruptive});
      for (const auto& name : machines) plan.stages.back().lanes.push_back({{kind, name, "work"}});
    }
    MemoryFiles files;
    MemorySystem system;
    const MemoryClock clock;
    Report report;
    Ports here{files, system, clock, report};
    return apply_plan(file, survey, plan, fleet, here);
  }

  Lines failed() const {
    Lines names;
    for (const auto& failure : fleet.failures()) names.push_back(failure.name);
    return names;
  }

  Interrupt ignores_sigpipe;
  std::map<std::string, std::string> behaviour;
  MachinesFile file;
  Survey survey;
  std::mutex mutex;
  Lines events;
  Fleet fleet{file, std::bind_front(&ScriptedFleet::open, this),
              std::bind_front(&ScriptedFleet::record, this)};
};

}  // namespace

TEST_CASE("disruptive stages run one after another, in the order of the plan") {
  ScriptedFleet site;
  CHECK(site.apply({{"c1"}, {"c0"}, {"w0"}}, Action::follow, true));
  CHECK(site.events ==
        Lines{"c1 began", "c1 ended", "c0 began", "c0 ended", "w0 began", "w0 ended"});
  CHECK_NOTHROW(site.fleet.require_no_failure());
}

TEST_CASE("a failure in a disruptive stage ends the run, and says how to roll back") {
  ScriptedFleet site("w0", "fails");
  CHECK_FALSE(site.apply({{"w0"}, {"w1"}}, Action::upgrade_node, true));
  CHECK(site.events == Lines{"w0 began", "w0 failed"});
  CHECK(site.fleet.failure("w0")->what == "broken");
  CHECK_THAT(site.fleet.failure("w0")->remedy, Contains("kcluster upgrade rollback"));
}

TEST_CASE("outside disruptive stages a worker's failure ends only its own actions") {
  const std::string fault = GENERATE("fails", "hangs-up", "off");
  ScriptedFleet site("w0", fault);
  CHECK(site.apply({{"w0", "w1"}, {"w0", "w1"}}, Action::follow, false));
  CHECK(std::ranges::count(site.events, "w0 began") == 1);
  CHECK(std::ranges::count(site.events, "w1 ended") == 2);
  CHECK(site.failed() == Lines{"w0"});
  CHECK_THROWS_WITH(site.fleet.require_no_failure(), "1 machine failed");
}

TEST_CASE("the failure of a control plane ends any run") {
  ScriptedFleet site("c0", "fails");
  CHECK_FALSE(site.apply({{"c0"}, {"w0"}}, Action::follow, false));
  CHECK(site.events == Lines{"c0 began", "c0 failed"});
}

TEST_CASE("a run starts without an unreachable worker, but not without a control plane") {
  ScriptedFleet site("w1", "off");
  CHECK_NOTHROW(site.fleet.lock("me"));
  CHECK(site.failed() == Lines{"w1"});

  site.behaviour = {{"c1", "off"}};
  Fleet another(site.file, std::bind_front(&ScriptedFleet::open, &site), {});
  CHECK_THROWS_WITH(another.lock("me"), "the checks failed; nothing was changed");
}

TEST_CASE("a worker that somebody else has locked keeps the run from starting") {
  ScriptedFleet site("w0", "locked");
  CHECK_THROWS_AS(site.fleet.lock("me"), Error);
  CHECK(site.fleet.failure("w0")->what == "somebody else is working here");
}

TEST_CASE("after retry() a machine that was lost is connected again") {
  ScriptedFleet site("w0", "hangs-up");
  site.apply({{"w0"}}, Action::follow, false);
  CHECK_THAT(site.fleet.failure("w0")->what, Contains("the connection was lost"));
  site.behaviour.clear();
  site.fleet.retry();
  CHECK(site.apply({{"w0"}}, Action::follow, false));
  CHECK(site.failed().empty());
}

TEST_CASE("a reset takes the workers first, and the first control plane last") {
  ScriptedFleet site;
  reset_machines(site.survey, {}, site.fleet);
  REQUIRE(site.events.size() == 8);
  CHECK(Lines(site.events.begin() + 4, site.events.end()) ==
        Lines{"c1 began", "c1 ended", "c0 began", "c0 ended"});
}
