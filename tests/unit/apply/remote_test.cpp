#include <catch2/catch.hpp>

#include "host/dialog.h"
#include "host/interrupt.h"
#include "machines/transport/login.h"
#include "machines/transport/remote.h"
#include "phases/apply/survey.h"

using namespace kcluster;

namespace {

/// A machine that answers the first request with these lines, and hangs up.
Remote scripted(const std::string& lines, const std::function<void(const Json&)>& events = {}) {
  const std::vector<std::string> argv{"sh", "-c", "read -r request; printf '%s\\n' \"$0\"", lines};
  return {connection_over(std::make_unique<Dialog>(argv, std::stop_token())), events};
}

}  // namespace

TEST_CASE("lines that are no message are skipped, and a hang-up is no verdict") {
  const Interrupt ignores_sigpipe;
  int events = 0;
  auto remote =
      scripted("sudo: unable to resolve host\n[1]\n{\"event\": \"began\"}\n{\"result\": 7}",
               [&](const Json&) { ++events; });
  CHECK(remote.call(agent::time) == 7);
  CHECK(events == 1);
  CHECK_THROWS_AS(remote.call(agent::time), Unreachable);
}

TEST_CASE("a response that is nested too deeply is skipped like any other noise") {
  const Interrupt ignores_sigpipe;
  const auto deep = std::string(50000, '[') + std::string(50000, ']');
  CHECK(scripted("{\"result\": " + deep + "}\n{\"result\": 7}").call(agent::time) == 7);
}

TEST_CASE("a result of the wrong type is an error that names the operation") {
  const Interrupt ignores_sigpipe;
  CHECK_THROWS_WITH(scripted(R"({"result": "noon"})").now(),
                    "its agent sent an invalid result for \"time\"");
}

TEST_CASE("a lock that is held says by whom") {
  const Interrupt ignores_sigpipe;
  const Json refusal{{"error", fleet_lock_note({"ann@laptop", "2027-01-05T10:00:00Z"})}};
  try {
    scripted(refusal.dump()).lock("bob@desk");
    FAIL("it succeeded");
  } catch (const Locked& locked) {
    CHECK(locked.holder.who == "ann@laptop");
    CHECK(locked.holder.since == "2027-01-05T10:00:00Z");
  }
}

TEST_CASE("a command's error arrives with its remedy and without secrets") {
  try {
    const Error failure("bad token abcdef.0123456789abcdef", "again");
    require_success(ending_of({1, "", "error: not this one\n"}, error_file_text(failure)));
    FAIL("it succeeded");
  } catch (const Error& error) {
    CHECK_THAT(error.what(), Catch::StartsWith("bad token") && !Catch::Contains("0123456789"));
    CHECK(error.remedy == "again");
  }
}

TEST_CASE("a program without an error file is quoted, whatever its output looks like") {
  CHECK_THROWS_WITH(require_success(ending_of({3, "", "error: one\n  try: two\n"}, "")),
                    "exit code 3:\nerror: one\n  try: two");
}

TEST_CASE("clocks are compared with each other, not with the driver's") {
  const Millis hour = std::chrono::hours(1);
  const auto faults =
      clock_faults({{"a", hour}, {"b", hour + Seconds(1)}, {"c", hour - Seconds(30)}});
  REQUIRE(faults.size() == 1);
  CHECK(faults[0].name + ": " + faults[0].what == "c: its clock is 30s behind the others");
}

TEST_CASE("a dialog with a program that says nothing ends at its time limit") {
  Dialog dialog({"cat"}, {});
  dialog.limit_time(Millis(1));
  CHECK_FALSE(dialog.receive());
  CHECK(dialog.timed_out());
  dialog.limit_time(std::nullopt);
  dialog.send("still there\n");
  CHECK(dialog.receive() == "still there");
}

TEST_CASE("the bytes of a file travel between lines, whatever they contain") {
  Dialog dialog({"cat"}, {});
  const std::string bytes("a\n\0\xff\n{", 6);
  dialog.send("before\n" + bytes + "after\n");
  CHECK(dialog.receive() == "before");
  CHECK(dialog.receive(bytes.size()) == bytes);
  CHECK(dialog.receive() == "after");
}

TEST_CASE("a download that ends in the middle of a piece is a lost connection") {
  const Interrupt ignores_sigpipe;
  auto remote = scripted("{\"bytes\": 100}\n{\"result\": null}");
  CHECK_THROWS_AS(remote.download("/file", [](std::string_view) { FAIL("it took the piece"); }),
                  Unreachable);
}
