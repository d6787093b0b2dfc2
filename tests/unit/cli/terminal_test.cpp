#include "cli/terminal.h"

#include <catch2/catch.hpp>

using namespace kcluster;

TEST_CASE("a verdict gets its color, and the columns keep their places") {
  CHECK(with_colors("a  Ready     v1\nb  NotReady  v1\n") ==
        "a  \033[32mReady\033[0m     v1\nb  \033[31mNotReady\033[0m  v1\n");
  CHECK(with_colors("cluster health: down") == "\033[31mcluster health: down\033[0m");
}

TEST_CASE("a verdict's word inside a sentence gets no color") {
  const std::string text = "etcd is not healthy\n  what:  it did not become\n         Ready\n\n";
  CHECK(with_colors(text) == text);
}
