#include "diagnosis/differences.h"

#include <catch2/catch.hpp>
#include <random>

#include "base/text.h"

namespace kcluster {
namespace {

constexpr const char* kPodText = R"(spec:
  containers:
  - command:
    - kube-scheduler
    - --bind-address=127.0.0.1
    - --leader-elect=true
    image: scheduler:v1
  volumes:
  - name: config
)";

using EditedLines = std::vector<std::string>;

std::vector<Difference> after_replacing(const std::string& from, const std::string& to) {
  return line_differences(kPodText, replace_text(kPodText, from, to));
}

}  // namespace

TEST_CASE("a changed line is one difference, with its number and both versions") {
  const auto found = after_replacing("127.0.0.1", "127.0.0.7");
  REQUIRE(found.size() == 1);
  CHECK(found[0].line == 5);
  CHECK(found[0].present == EditedLines{"    - --bind-address=127.0.0.7"});
  CHECK(found[0].reference == EditedLines{"    - --bind-address=127.0.0.1"});
}

TEST_CASE("a flag that was added right beside a typo is a difference of its own") {
  const auto present =
      replace_text(kPodText, "--leader-elect=true", "--v=4\n    - --leader-elct=true");
  const auto found = line_differences(kPodText, present);
  REQUIRE(found.size() == 2);
  CHECK(without_differences(present, std::span(found).last(1)) ==
        replace_text(kPodText, "--leader-elect", "--v=4\n    - --leader-elect"));
}

TEST_CASE("a block is one difference, whether it was added, removed or indented") {
  CHECK(after_replacing("config\n", "config\n  - name: audit\n    hostPath:\n      path: /a\n")
            .size() == 1);
  CHECK(after_replacing("  volumes:\n  - name: config\n", "").size() == 1);
  CHECK(after_replacing("  volumes:\n  - name", "   volumes:\n   - name").size() == 1);
}

TEST_CASE("a line that is wrongly indented below a new setting is a difference of its own") {
  CHECK(line_differences("a: 1\n", "a: 1\nmaxPods: 77\n  podsPerCore: 5\n").size() == 2);
}

TEST_CASE("comments, blank lines and the order of flags are no differences") {
  CHECK(after_replacing("  volumes:", "\n  # mine\n  volumes:").empty());
  CHECK(after_replacing("--bind-address=127.0.0.1\n    - --leader-elect=true",
                        "--leader-elect=true\n    - --bind-address=127.0.0.1")
            .empty());
  CHECK(after_replacing("    - --leader", "#    - --leader").size() == 1);
}

TEST_CASE("undoing all differences of random edits gives the reference") {
  const auto seed = GENERATE(range(0U, 300U));
  std::mt19937 random(seed);
  auto lines = split(trim(kPodText), '\n');
  for (unsigned edit = 0; edit <= seed % 4; ++edit) {
    const auto at = lines.begin() + static_cast<std::ptrdiff_t>(random() % lines.size());
    if (const auto kind = random() % 4; kind == 0)
      lines.erase(at);
    else if (kind == 1)
      lines.insert(at, std::string(random() % 6, ' ') + "new" + std::to_string(edit) + ": 1");
    else
      at->insert(kind == 2 ? 0 : at->size(), kind == 2 ? " " : "x");
  }
  const auto present = join(lines, "\n") + "\n";
  INFO("seed " << seed << "\n" << present);
  CHECK(without_differences(present, line_differences(kPodText, present)) == kPodText);
}

}  // namespace kcluster
