#include "base/json.h"

#include <catch2/catch.hpp>

#include "base/error.h"

using namespace kcluster;

namespace {

std::string nested_lists(std::size_t depth) {
  return std::string(depth, '[') + std::string(depth, ']');
}

}  // namespace

TEST_CASE("JSON is read up to its limit of depth, and brackets in strings do not count") {
  CHECK(parse_json(nested_lists(kDeepestJson)).is_array());
  CHECK(parse_json(nested_lists(kDeepestJson + 1)).is_discarded());
  CHECK(parse_json(R"("\")" + std::string(1000, '[') + R"(\\")").is_string());
  for (const auto* cut_off : {"", "\"", "\"\\", "]", "[[1"})
    CHECK(parse_json(cut_off).is_discarded());
  CHECK_THROWS_WITH(require_json("{", "the reply"), Catch::StartsWith("the reply is not JSON"));
}

TEST_CASE("one item that is nested too deeply does not hide the others of a list") {
  const auto deep = nested_lists(9000);
  const auto list = parse_json("[" + deep + ", 7, " + deep + "]", TooDeep::becomes_null);
  CHECK(list.size() == 3);
  CHECK(list.at(1) == 7);
  CHECK(list.dump().size() < 5 * kDeepestJson);
}
