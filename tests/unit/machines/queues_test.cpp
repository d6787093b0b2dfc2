#include "machines/executor/queues.h"

#include <catch2/catch.hpp>
#include <latch>

#include "base/error.h"

using namespace kcluster;

TEST_CASE("a machine that hangs holds up only the jobs that need it") {
  std::latch stuck(1);
  std::string order;
  Queues queues;
  queues.add({"lost"}, [&] { stuck.wait(), order += "lost "; });
  queues.add({"sound"}, [&] { order += "first "; });
  queues.add({"sound"}, [&] { order += "second "; });
  queues.await("sound");
  queues.add({"sound", "lost"}, [&] { order += "both"; });
  stuck.count_down();
  queues.await_all();
  CHECK(order == "first second lost both");
}

TEST_CASE("an interruption cancels the jobs behind it") {
  bool ran = false;
  Queues queues;
  queues.add({"a"}, [] { throw Interrupted(); });
  queues.add({"a"}, [&] { ran = true; });
  CHECK_THROWS_AS(queues.await_all(), Interrupted);
  CHECK_FALSE(ran);
}
