#include "cli/render.h"

#include <unistd.h>

#include <catch2/catch.hpp>
#include <fstream>
#include <iterator>

#include "cli/machines/board.h"
#include "cli/terminal.h"
#include "tests/support/temp_folder.h"

namespace kcluster {
namespace {

enum class Then { end, await_output, print_result };

std::string stderr_of(const std::function<void()>& work) {
  clear_live_line();
  const TempFolder temp;
  const auto path = (temp.path() / "stderr").string();
  std::fflush(stderr);
  const int before = ::dup(STDERR_FILENO);
  REQUIRE(std::freopen(path.c_str(), "w", stderr));
  work();
  std::fflush(stderr);
  ::dup2(before, STDERR_FILENO);
  ::close(before);
  std::ifstream stream(path);
  return {std::istreambuf_iterator<char>(stream), {}};
}

/// What comes on stderr for these events.
std::string shown(Progress progress, const std::vector<Event>& events, Then then = Then::end) {
  Tell sink;  // outlives the capture, because a live line is cleared at its end
  return stderr_of([&] {
    sink = progress_renderer(progress, 0, PhaseLines::brief);
    for (const auto& event : events) sink(event);
    if (then == Then::print_result) print_text("result\n", stderr);
    for (int i = 0; then == Then::await_output && i < 3000 && std::ftell(stderr) == 0; ++i)
      ::usleep(100'000);
  });
}

const std::vector<Event> kPulls{{Event::Kind::amount, "images", "pulling a", 0, 2},
                                {Event::Kind::amount, "images", "pulled a, 3 s", 1, 2},
                                {Event::Kind::amount, "images", "pulling b", 1, 2}};

}  // namespace

TEST_CASE("after Ctrl-C, a machine's action that ends is not called failed") {
  const bool is_interrupted = GENERATE(false, true);
  const auto lines = stderr_of([&] {
    std::stop_source interrupt;
    Board board(Progress::lines, 0, interrupt.get_token());
    board.show("cp1", {{"event", "began"}, {"text", "upgrade"}});
    if (is_interrupted) interrupt.request_stop();
    board.show("cp1", {{"event", "failed"}, {"text", "upgrade"}});
  });
  CHECK_THAT(lines, Catch::Contains(is_interrupted ? "cp1: no longer watched" : "cp1: failed"));
}

TEST_CASE("in a pipe every image has a line when its pull begins and when it ends") {
  CHECK(shown(Progress::lines, kPulls) ==
        "[images] pulling a (0 of 2)\n[images] pulled a, 3 s (1 of 2)\n[images] pulling b (1 of "
        "2)\n");
}

TEST_CASE("on a terminal the pull under way is the live line, what is there stays") {
  const auto text = shown(Progress::live, kPulls);
  CHECK_THAT(text, Catch::Contains("pulled a, 3 s (1 of 2)\n"));
  CHECK_THAT(text, !Catch::Contains("pulling a (0 of 2)\n"));
  CHECK_THAT(text, Catch::EndsWith("pulling b (1 of 2)"));
}

TEST_CASE("a result replaces the live line of a wait, instead of continuing it") {
  CHECK_THAT(
      shown(Progress::live, {{Event::Kind::waiting, "etcd", "no leader"}}, Then::print_result),
      Catch::EndsWith("no leader\r\033[Kresult\n"));
}

TEST_CASE("in a pipe a slow phase is named while it runs") {
  CHECK(shown(Progress::lines, {{Event::Kind::began, "certs/ca", "generate the cluster CA"}},
              Then::await_output) == "  in progress: generate the cluster CA\n");
}

TEST_CASE("many small items and bytes leave no lines in a pipe") {
  CHECK(shown(Progress::lines, {{Event::Kind::amount, "secrets", "rewritten", 5, 900},
                                {Event::Kind::amount, "backup", "", 5, 900}})
            .empty());
}

TEST_CASE("no warning and no wait sends a command to the terminal") {
  const std::string text = "a\033]0;b\007\302\2332J\233c\r\342\200\256d \303\274";
  for (const auto progress : {Progress::lines, Progress::live})
    CHECK(shown(progress, {{Event::Kind::warning, "", text}}) == "warning: a]0;b2J?cd \303\274\n");
  CHECK_THAT(shown(Progress::live, {{Event::Kind::waiting, "pod", text}}),
             Catch::EndsWith("pod: a]0;b2J?cd \303\274"));
  CHECK_THAT(shown(Progress::json, {{Event::Kind::warning, "", text}}),
             !Catch::Contains("\302\233"));
}

}  // namespace kcluster
