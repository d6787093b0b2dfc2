#include <catch2/catch.hpp>

#include "base/attempt.h"
#include "host/memory_stream.h"
#include "host/rfc3339.h"
#include "phases/backup/changes/frame.h"
#include "phases/backup/changes/moment.h"

namespace kcluster {

TEST_CASE("--at takes ages, times and revisions, and refuses the rest") {
  const auto now = parse_time("2027-01-09T12:00:00Z").value();
  CHECK(parse_moment("20m", now).text() == "2027-01-09T11:40:00Z");
  CHECK(parse_moment("2027-01-09T12:30:00+01:00", now).text() == "2027-01-09T11:30:00Z");
  CHECK(parse_moment("revision=42", now).revision == 42);
  CHECK(parse_moment("latest", now).is_latest());
  for (const auto* time_of_day : {"00:10", "11:59", "12:05", "23:50:30"}) {  // in any zone
    const auto age = now - parse_moment(time_of_day, now).time.value();
    CHECK((age >= Seconds(0) && age < std::chrono::hours(25)));
  }
  CHECK(parse_moment("2027-01-07 14:30", now).time ==
        parse_moment("2027-01-07T14:30:00", now).time);
  for (const auto* bad :
       {"20", "-5m", "yesterday", "revision=", "revision=1x", "25:00", "2027-01-09"})
    CHECK_THROWS_WITH(parse_moment(bad, now), Catch::StartsWith("invalid time"));
  CHECK_THROWS_WITH(parse_moment("2027-01-09T13:00:00Z", now), Catch::Contains("in the future"));
}

TEST_CASE(
    "no changed byte of a frame goes unnoticed, and a plain one does not pass for encrypted") {
  const SealSource key{SealSource::Kind::key_file, Secret(std::string(32, 'k'))};
  const FrameHeader header{"backup", "history", 5, 6};
  const ChangeBatch batch{{{.key = "/registry/secrets/shop/login", .revision = 6, .size = 7}},
                          "hunter2"};
  const auto sealed = frame_bytes(header, batch, &key);
  const auto frame = read_frame(MemoryBytes(sealed), 0, &key);
  CHECK(frame.entries(7) == "hunter2");
  CHECK(frame.entries(4) == "hunt");
  CHECK_THROWS_WITH(frame.entries(8), Catch::Contains("do not fit"));
  CHECK(sealed.find("backup") == std::string::npos);
  CHECK_THROWS_WITH(read_frame(MemoryBytes(frame_bytes(header, batch, nullptr)), 0, &key),
                    Catch::Contains("not encrypted"));
  for (std::size_t i = 0; i < sealed.size(); ++i) {
    auto changed = sealed;
    changed[i] ^= 1;
    CHECK_FALSE(attempt([&] { read_frame(MemoryBytes(changed), 0, &key); }));
    CHECK_FALSE(has_intact_frames(MemoryBytes(sealed.substr(0, i))));
  }
}

TEST_CASE("etcd's keys name their objects") {
  CHECK(StoredKey::parse("/registry/services/specs/shop/web") ==
        StoredKey{"services", "shop", "web"});
  CHECK(StoredKey::parse("/registry/example.com/orders/shop/a") ==
        StoredKey{"orders.example.com", "shop", "a"});
  CHECK(StoredKey::parse("/registry/example.com/pools/a") ==
        StoredKey{"pools.example.com", "", "a"});
  CHECK(StoredKey::parse("/registry/minions/a") == StoredKey{"nodes", "", "a"});
  CHECK(StoredKey::parse("compact_rev_key").type.empty());
}

}  // namespace kcluster
