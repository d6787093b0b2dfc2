#include "tests/fuzz/parsers.h"
#include "tests/support/replay.h"

TEST_CASE("every parser takes or refuses each file of its corpus") {
  for (const auto& target : kcluster::fuzz::kTargets)
    CHECK(kcluster::replay(std::string(target.name),
                           std::bind_front(&kcluster::fuzz::Target::run, target)) > 0);
}
