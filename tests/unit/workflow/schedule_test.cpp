#include "workflow/schedule.h"

#include <catch2/catch.hpp>
#include <future>

#include "base/error.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

struct Schedules {
  Words ran, told;
  std::vector<Step> steps;

  Step& add(const std::string& name, const std::string& needs = "") {
    return steps.emplace_back(
        Step{.name = name, .run = [this, name] { ran.push_back(name); }, .needs = needs});
  }
  void run(const StepHooks& hooks = {}) {
    const Tell sink = [this](const Event& event) {
      constexpr const char* kSigns[] = {"+", "-", "skipped ", "failed "};
      told.push_back(kSigns[static_cast<int>(event.kind)] + event.subject);
    };
    run_steps(steps, sink, {}, hooks);
  }
};

}  // namespace

TEST_CASE("a step runs as soon as what it needs has ended, and is reported in its turn") {
  Schedules s;
  s.add("certs/ca");
  s.add("certs/etcd");
  s.add("slow");
  s.add("etcd", "certs");
  s.add("kubelet", "certs/ca etcd");
  s.add("last");
  s.run();
  CHECK(s.ran == Words{"certs/ca", "certs/etcd", "etcd", "kubelet", "slow", "last"});
  CHECK(s.told == Words{"+certs/ca", "-certs/ca", "+certs/etcd", "-certs/etcd", "+slow", "-slow",
                        "+etcd", "-etcd", "+kubelet", "-kubelet", "+last", "-last"});
}

TEST_CASE("nobody waits for a step that is not due, and each is announced once before it runs") {
  Schedules s;
  s.add("first");
  s.add("second");
  s.add("unwanted").wanted = false;
  s.add("early", "first unwanted absent");
  s.run({.before = [&](const Step& step) { s.ran.push_back("before " + step.name); }});
  CHECK(s.ran ==
        Words{"before first", "first", "before early", "early", "before second", "second"});
}

TEST_CASE("a step that fails before its turn ends the run at once") {
  Schedules s;
  s.add("first");
  s.add("second");
  s.add("early", "first").run = [] { throw Error("no"); };
  CHECK_THROWS_WITH(s.run(), "no");
  CHECK(s.told == Words{"+first", "-first", "+early", "failed early"});
}

TEST_CASE("a background step runs beside the others, and later ones wait for it") {
  Schedules s;
  std::promise<void> pulling, started;
  bool pulled = false;
  s.add("preflight");
  s.add("start").run = [&] {
    pulling.get_future().wait();
    started.set_value();
  };
  auto& pull = s.add("pull", "preflight");
  pull.background = true;
  pull.run = [&] {
    pulling.set_value();
    started.get_future().wait();
    pulled = true;
  };
  s.add("addon").run = [&] { CHECK(pulled); };
  s.run();
  CHECK(s.told == Words{"+preflight", "-preflight", "+start", "-start", "+pull", "-pull", "+addon",
                        "-addon"});
}

TEST_CASE("a background step's failure comes in its turn") {
  Schedules s;
  s.add("preflight");
  s.add("start");
  auto& pull = s.add("pull", "preflight");
  pull.background = true;
  pull.run = [] { throw std::runtime_error("gone"); };
  s.add("addon");
  CHECK_THROWS_AS(s.run(), Error);
  CHECK(s.ran == Words{"preflight", "start"});
  CHECK(s.told.back() == "failed pull");
}

TEST_CASE("a failure cancels the background steps, and is the error that the user sees") {
  Schedules s;
  std::promise<void> cancelled;
  s.add("preflight");
  s.add("start").run = [] { throw Error("no kubelet"); };
  auto& pull = s.add("pull", "preflight");
  pull.background = true;
  pull.run = [&] {
    cancelled.get_future().wait();
    throw Interrupted();
  };
  const auto cancel = [&](const std::function<void()>& join) {
    cancelled.set_value();
    join();
  };
  CHECK_THROWS_WITH(s.run({.cancel = cancel}), "no kubelet");
}

}  // namespace kcluster
