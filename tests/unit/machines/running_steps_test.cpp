#include "machines/transport/running_steps.h"

#include <catch2/catch.hpp>

#include "machines/transport/remote.h"

namespace kcluster {
namespace {

using Steps = std::vector<std::string>;

/// To an agent that does all it is asked for, until the user presses Ctrl-C.
struct InterruptibleConnection : Connection {
  explicit InterruptibleConnection(const bool& is_pressed) : ctrl_c(is_pressed) {}
  Json exchange(const Json&, std::string&, const Events&) override {
    if (ctrl_c) throw Interrupted();
    return {{"result", Ending()}};
  }
  const bool& ctrl_c;
};

struct WatchedMachine {
  bool ctrl_c = false;
  RunningSteps steps;
  Remote remote{steps.watch("w1", std::make_unique<InterruptibleConnection>(ctrl_c)), {}};
};

}  // namespace

TEST_CASE_METHOD(WatchedMachine, "a step that is interrupted goes on") {
  ctrl_c = true;
  CHECK_THROWS_AS(remote.step("join as a worker", {{"join"}}), Interrupted);
  CHECK(steps.list() == Steps{"w1: join as a worker"});
}

TEST_CASE_METHOD(WatchedMachine, "nothing goes on after an interruption between steps") {
  remote.step("join as a worker", {{"join"}});
  ctrl_c = true;
  CHECK_THROWS_AS(remote.run_program({"uptime"}), Interrupted);
  CHECK(steps.list().empty());
}

TEST_CASE_METHOD(WatchedMachine, "a step that is only begun goes on until its end is seen") {
  remote.begin_step("create the cluster", {{"init"}});
  CHECK(steps.list() == Steps{"w1: create the cluster"});
  remote.end_step();
  CHECK(steps.list().empty());
}

}  // namespace kcluster
