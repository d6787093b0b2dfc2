#include "base/attempt.h"

#include <catch2/catch.hpp>
#include <map>

#include "base/json.h"

using namespace kcluster;

TEST_CASE("an attempt of a function without a result says whether it has succeeded") {
  CHECK(attempt([] {}));
  const auto failed = attempt([] { throw Silence("timed out"); });
  CHECK_FALSE(failed);
  CHECK(failed.why == "timed out");
  CHECK(failed.silence);
}

TEST_CASE("an attempt returns the failure that bad input causes") {
  CHECK_FALSE(attempt([] { return Json::object().at("key"); }));
  CHECK(attempt([] { return required(std::optional<int>(), "no port"); }).why == "no port");
}

TEST_CASE("an attempt throws an interruption and a programming error") {
  CHECK_THROWS_AS(attempt([] { throw Interrupted(); }), Interrupted);
  CHECK_THROWS(attempt([] { return std::optional<int>().value(); }));
  CHECK_THROWS(attempt([] { return std::map<int, int>().at(1); }));
  CHECK_THROWS(attempt(std::function<void()>()));
}
