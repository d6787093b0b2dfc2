#include "machines/executor/fleet.h"

#include <catch2/catch.hpp>

#include "base/error.h"

// Whole commands, with their order and their failures, are tested in tests/fleet.
namespace kcluster {
namespace {

/// An agent that is "locked" or "hangs up", or else does as it is told.
class ScriptedAgent : public Connection {
 public:
  explicit ScriptedAgent(std::string fault) : fault_(std::move(fault)) {}

  Json exchange(const Json&, std::string&, const Events&) override {
    if (fault_ == "hangs up") throw Unreachable("the connection was lost");
    if (fault_ == "locked") return {{"error", "somebody else is working here"}};
    return {{"result", nullptr}};
  }

 private:
  std::string fault_;
};

/// The control plane c0 and the worker w0.
struct ScriptedFleet {
  ScriptedFleet(const std::string& machine, const std::string& fault) : faults{{machine, fault}} {
    for (const std::string name : {"c0", "w0"}) {
      file.machines.push_back({name, "10.0.0.1", name == "c0"});
      file.machines.back().ssh.host = name;
    }
  }

  std::unique_ptr<Connection> open(const SshTarget& target, const std::function<void()>&) const {
    const auto fault = faults.contains(target.host) ? faults.at(target.host) : "";
    if (fault == "off") throw Unreachable("it is unreachable");
    return std::make_unique<ScriptedAgent>(fault);
  }

  std::map<std::string, std::string> faults;
  MachinesFile file;
  Fleet fleet{file, std::bind_front(&ScriptedFleet::open, this), {}};
};

}  // namespace

TEST_CASE("a run starts without an unreachable worker, but not without a control plane") {
  ScriptedFleet site("w0", "off");
  CHECK_NOTHROW(site.fleet.lock("me"));
  CHECK_THROWS_WITH(site.fleet.require_no_failure(), "1 machine failed");
  CHECK_THROWS_WITH(ScriptedFleet("c0", "off").fleet.lock("me"),
                    "the checks failed; nothing was changed");
}

TEST_CASE("a worker that somebody else has locked keeps the run from starting") {
  ScriptedFleet site("w0", "locked");
  CHECK_THROWS_AS(site.fleet.lock("me"), Error);
  CHECK(site.fleet.failure("w0")->what == "somebody else is working here");
}

TEST_CASE("after retry() a machine that was lost is connected again") {
  ScriptedFleet site("w0", "hangs up");
  site.fleet.lock("me");
  CHECK(site.fleet.is_unreachable("w0"));
  site.faults.clear();
  site.fleet.retry();
  site.fleet.lock("me");
  CHECK(site.fleet.failures().empty());
}

}  // namespace kcluster
