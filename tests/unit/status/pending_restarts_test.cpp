#include "status/pending_restarts.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "host/memory_system.h"

namespace kcluster {

TEST_CASE("a balancer that runs a replaced library is named, and deleted data is no reason") {
  MemoryFiles files;
  MemorySystem system{Machine()};
  system.machine.programs["systemctl"] = {0, "41\n"};
  files.write("/etc/systemd/system/kcluster-api-balancer.service", "", {});
  const std::string maps =
      "55d0-55d1 r-xp 00001000 fe:00 11    /usr/sbin/haproxy\n"
      "7f00-7f01 r--p 00000000 fe:00 12    /usr/lib/locale/locale-archive (deleted)\n"
      "7f02-7f03 r-xp 00000000 00:01 13    /memfd:jit (deleted)\n";
  files.write("/proc/41/maps", maps, {});
  CHECK(pending_restarts(files, system).empty());

  files.write("/proc/41/maps",
              maps + "7f04-7f05 r-xp 00002000 fe:00 14    /usr/lib/libssl.so.3 (deleted)\n", {});
  const auto found = pending_restarts(files, system);
  REQUIRE(found.size() == 1);
  CHECK(found[0].what ==
        "the API balancer still runs the version of /usr/lib/libssl.so.3 from before an update");
  CHECK_THAT(found[0].remedy, Catch::Contains("systemctl reload kcluster-api-balancer.service"));
}

}  // namespace kcluster
