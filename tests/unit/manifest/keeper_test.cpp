#include "manifest/units.h"

#include <catch2/catch.hpp>

using namespace kcluster;

namespace {

bool has(const std::string& text, const std::string& line) {
  return ("\n" + text).find("\n" + line + "\n") != std::string::npos;
}

}  // namespace

TEST_CASE("the service runs kcluster by its own path, whatever is in it") {
  const auto run = " pod-network sync --watch --progress lines -v 1";
  CHECK(has(keeper_service("/usr/bin/kcluster"),
            "ExecStart=\"/usr/bin/kcluster\"" + std::string(run)));
  CHECK(has(keeper_service("/a b/50%$x\"\\k"),
            "ExecStart=\"/a b/50%%$$x\\\"\\\\k\"" + std::string(run)));
}

TEST_CASE("the service starts at boot, and again whenever it ends") {
  const auto service = keeper_service("/k");
  for (const auto* line :
       {"Restart=always", "StartLimitIntervalSec=0", "WantedBy=multi-user.target"})
    CHECK(has(service, line));
}
