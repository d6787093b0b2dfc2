#include "host/unit_run.h"

#include <catch2/catch.hpp>

namespace kcluster {
namespace {

using Lines = std::vector<std::string>;

const Time kBoot{Seconds(1800000000)};

/// Two starts of a kubelet: the packaged one without a configuration, then the one that init made.
Lines said(const UnitRun& run, unsigned lines = 10, std::vector<JournalEntry> newest_first = {}) {
  if (newest_first.empty())
    newest_first = {{"new", kBoot + Seconds(21), "started"},
                    {"new", kBoot + Seconds(20), "hello"},
                    {"old", kBoot + Seconds(11), "config.yaml: no such file"},
                    {"old", kBoot + Seconds(10), "hello"}};
  std::size_t at = 0;
  return messages_since_start(run, lines, [&]() -> std::optional<JournalEntry> {
    return at < newest_first.size() ? std::optional(newest_first[at++]) : std::nullopt;
  });
}

}  // namespace

TEST_CASE("a unit is judged by what this start of it has said") {
  CHECK(said({"new", kBoot + Seconds(20)}) == Lines{"hello", "started"});
  CHECK(said({"new", kBoot + Seconds(20)}, 1) == Lines{"started"});
}

TEST_CASE("a start that has not said anything yet has nothing of the one before") {
  CHECK(said({"newest", kBoot + Seconds(30)}).empty());
}

TEST_CASE("what an earlier start says late does not hide what this one has said") {
  CHECK(said({"new", kBoot + Seconds(20)}, 10,
             {{"old", kBoot + Seconds(22), "bye"}, {"new", kBoot + Seconds(21), "hello"}}) ==
        Lines{"hello"});
}

TEST_CASE("last lines that journald read too late to label belong to the last start") {
  const std::vector<JournalEntry> entries{{"", kBoot + Seconds(21), "error"},
                                          {"new", kBoot + Seconds(20), "hello"},
                                          {"", kBoot + Seconds(11), "earlier error"}};
  CHECK(said({"new", {}}, 10, entries) == Lines{"hello", "error"});
  CHECK(said({"newest", kBoot + Seconds(30)}, 10, entries).empty());
}

TEST_CASE("a clock that was set back since the start hides nothing") {
  CHECK(said({"new", kBoot + Seconds(9000)}) == Lines{"hello", "started"});
}

TEST_CASE("without a name of the start its time counts, and the newest entry's name") {
  CHECK(said({"", kBoot + Seconds(20)}) == Lines{"hello", "started"});
  CHECK(said({"", kBoot + Seconds(30)}).empty());
  CHECK(said({"", {}}) == Lines{"hello", "started"});
}

}  // namespace kcluster
