#include "cli/help/examples.h"

#include <catch2/catch.hpp>
#include <iomanip>
#include <sstream>

#include "base/error.h"
#include "cli/app.h"

using namespace kcluster;

namespace {

/// The arguments that a shell would pass, up to a redirection.
std::vector<std::string> shell_arguments(const std::string& line) {
  std::istringstream input(line);
  std::vector<std::string> words;
  for (std::string word; input >> std::quoted(word, '\'') && word != ">";) words.push_back(word);
  words.erase(words.begin());
  return words;
}

}  // namespace

TEST_CASE("the parser accepts every example of --help") {
  for (const auto& example : all_examples()) {
    INFO(example.line());
    CHECK_THAT(chosen_command(shell_arguments(example.line())),
               Catch::StartsWith("kcluster " + std::string(example.command)));
  }
  CHECK_THROWS_AS(chosen_command(shell_arguments("kcluster etcd backup --kept 7")), Error);
}

TEST_CASE("a long example is continued before a flag, so that it can still be pasted") {
  const Example example[] = {{"etcd backup", "/var/backups --keep 7 --install-timer", "Daily"}};
  CHECK(examples_text(example, 2, 40) ==
        "  # Daily\n  kcluster etcd backup /var/backups \\\n    --keep 7 --install-timer\n");
}
