#include "machines/transport/connector.h"

#include <catch2/catch.hpp>
#include <latch>

#include "base/error.h"

using namespace kcluster;

namespace {

using Names = std::set<std::string>;

std::vector<MachineSpec> machines() { return {{"control", "", true}, {"slow"}, {"late"}, {"off"}}; }

}  // namespace

TEST_CASE("a worker that has responded is waited for, a silent one is not") {
  const auto all = machines();
  std::latch responded(1), control_done(1), went_on(1);
  bool slow_done = false, late_accepted = true;
  Connector call(all, [&](const MachineSpec& machine, const Connector::Responds& responds) {
    if (machine.control_plane) {
      responded.wait();
      control_done.count_down();
    } else if (machine.name == "slow") {
      const bool accepted = responds();
      responded.count_down();
      control_done.wait();
      slow_done = accepted && responds();
    } else {
      went_on.wait();
      if (machine.name == "late") late_accepted = responds();
    }
    return true;
  });
  CHECK(call.silent() == Names{"late", "off"});
  CHECK(slow_done);
  went_on.count_down();
  CHECK(call.late() == Names{"late"});
  CHECK_FALSE(late_accepted);
}

TEST_CASE("a run that is refused anyway hears every machine") {
  const auto all = machines();
  std::latch refused(1);
  Connector call(all, [&](const MachineSpec& machine, const Connector::Responds& responds) {
    if (machine.control_plane) return refused.count_down(), false;
    refused.wait();
    return responds();
  });
  CHECK(call.silent().empty());
  CHECK(call.late().empty());
}

TEST_CASE("an interruption ends the connecting") {
  const auto all = machines();
  Connector call(all, [](const auto&, const auto&) -> bool { throw Interrupted(); });
  CHECK_THROWS_AS(call.silent(), Interrupted);
}
