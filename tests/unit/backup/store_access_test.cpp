#include "phases/backup/store_access.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"

namespace kcluster {

TEST_CASE("without HOME, a store's credentials are those of the user's own home directory") {
  MemoryFiles files;
  for (const std::string home : {"/root", "/home/ana"})
    files.write(home + "/.aws/credentials",
                "[default]\naws_access_key_id = key\naws_secret_access_key = secret\n", {0600});
  MemorySystem system;
  system.machine.programs["getent"] = {0, "ana:x:1000:1000::/home/ana:/bin/sh\n", ""};
  MemoryClock clock;
  Report report;
  Ports ports{files, system, clock, report, {}, {}, {}, {}, {}};
  ports.environment = [](const std::string&) { return std::optional<std::string>(); };
  CHECK_THAT(store_access({}, ports).source, Catch::Contains("/home/ana/.aws/credentials"));
  system.machine.programs["getent"] = {2, "", ""};
  CHECK_THROWS_WITH(store_access({}, ports), Catch::Contains("no credentials"));
}

}  // namespace kcluster
