#include "archive/unpack.h"

#include <fmt/format.h>

#include <catch2/catch.hpp>
#include <numeric>

#include "archive/tar.h"
#include "host/memory_stream.h"

using namespace kcluster;

namespace {

/// Checks a tar file with one empty entry. `kind` is tar's: '0' a file, '1' and '2' links, '5' a
/// directory.
void check_entry(const std::string& name, char kind = '0') {
  constexpr std::size_t kSum = 148, kKind = 156, kTarget = 157;
  auto head = tar::header({name, 0, 0600, 0, 0});
  head[kKind] = kind;
  if (kind == '1' || kind == '2') head.replace(kTarget, 4, "/etc");
  head.replace(kSum, 8, 8, ' ');
  head.replace(kSum, 7,
               fmt::format("{:06o}{}", std::accumulate(head.begin(), head.end(), 0), '\0'));
  require_only_paths(MemoryBytes(head + tar::end()), "the archive",
                     {"/etc/audit/", "/srv/policy.yaml"});
}

}  // namespace

TEST_CASE("an archive may have the requested files, and what is below the requested directories") {
  CHECK_NOTHROW(check_entry("srv/policy.yaml"));
  CHECK_NOTHROW(check_entry("etc/audit/", '5'));
  CHECK_NOTHROW(check_entry("etc/audit/rules/a.yaml"));
}

TEST_CASE("an archive with any other path, or with a link, is refused") {
  const auto refusal = Catch::Contains("not one of the requested files");
  for (const auto* name : {"root/.ssh/authorized_keys", "etc/audit2/a", "etc/audit/../cron.d/a",
                           "etc/x/../audit/a", "etc"})
    CHECK_THROWS_WITH(check_entry(name), refusal);
  for (const char link : {'1', '2'}) CHECK_THROWS_WITH(check_entry("etc/audit/a", link), refusal);
}
