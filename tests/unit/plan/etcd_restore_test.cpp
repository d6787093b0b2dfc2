#include "plan/restore/plan.h"

#include <catch2/catch.hpp>

#include "base/error.h"

namespace kcluster {
namespace {

RestoreSpec spec() {
  return {"20261121T000000Z", "ab12", "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380", "token",
          7};
}

}  // namespace

TEST_CASE("a restore file says the same on every node") {
  const auto read = parse_restore_spec(to_json(spec()).dump(), "restore.json");
  CHECK(to_json(read) == to_json(spec()));
}

TEST_CASE("what is not a restore file is refused") {
  auto nothing_in_token = to_json(spec()), path_in_id = nothing_in_token,
       negative = nothing_in_token, text = nothing_in_token, other = nothing_in_token;
  nothing_in_token["token"] = "";
  path_in_id["id"] = "../../x";
  negative["bump"] = -1;
  text["bump"] = "7";
  other["kind"] = "Pod";
  for (const auto& bad : {nothing_in_token, path_in_id, negative, text, other, Json(), Json("x")})
    CHECK_THROWS_WITH(parse_restore_spec(bad.dump(), "restore.json"),
                      Catch::Contains("is not a restore file"));
  CHECK_THROWS_AS(parse_restore_spec("\x01{", "restore.json"), Error);
}

TEST_CASE("members that are restored too, stopped or lost are accounted for") {
  SeenRestore seen;
  seen.etcd = SeenEtcdPod{"a", "https://10.0.0.1:2380", "/var/lib/etcd", {}};
  RestoreChoices choices;
  choices.without = {"c"};
  const auto plan = plan_restore(spec(), seen, choices);
  CHECK(unaccounted(plan, {"a", "b", "c"}).empty());
  CHECK(unaccounted(plan, {"a", "d", "d"}) == std::vector<std::string>{"d"});
}

TEST_CASE("a node without an etcd of its own is told so") {
  CHECK_THROWS_WITH(new_restore({}, "ab", "id", "token", 0), Catch::Contains("runs no etcd"));
  CHECK_THROWS_WITH(plan_restore(spec(), {}, {}), Catch::Contains("runs no etcd"));
}

TEST_CASE("each restore leads to a higher revision, also of an older backup than the last") {
  std::int64_t now = 1'795'000'000;
  const auto restored = [&](std::int64_t backup) { return backup + default_bump(backup, ++now); };
  const std::int64_t oldest = 500, first = restored(oldest);
  const auto second = restored(first + 300);
  CHECK(second > first + 300);
  CHECK(restored(oldest) > second);
}

TEST_CASE("a restore exceeds the revisions that earlier versions of kcluster led to") {
  CHECK(default_bump(500, 1'795'000'000) > 100 * 2'795'000'000);
}

TEST_CASE("the revision rises on a machine whose clock is behind") {
  CHECK(default_bump(17'950'000'000'000, 86'400) == 1'000'000'000);
}

}  // namespace kcluster
