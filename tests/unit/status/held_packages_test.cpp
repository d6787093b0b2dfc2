#include "status/findings/held_packages.h"

#include <catch2/catch.hpp>

using namespace kcluster;

TEST_CASE("only a newer version from a security archive counts as waiting") {
  const auto found = waiting_security_updates("w1", R"(containerd:
  Installed: 1.7.24-0ubuntu1
  Candidate: 2.2.1-0ubuntu1
  Version table:
     2.2.1-0ubuntu1 500
        500 http://archive.ubuntu.com/ubuntu noble-updates/main amd64 Packages
     1.7.28-0ubuntu1 500
        500 http://security.ubuntu.com/ubuntu noble-security/main amd64 Packages
 *** 1.7.24-0ubuntu1 100
        100 /var/lib/dpkg/status
kubernetes-cni:
  Installed: 1.7.1-1.1
  Candidate: 1.7.1-1.1
  Version table:
 *** 1.7.1-1.1 500
        500 https://pkgs.k8s.io/core:/stable:/v1.36/deb  Packages
     1.6.0-1.1 500
        500 http://security.ubuntu.com/ubuntu noble-security/main amd64 Packages
runc:
  Installed: 1.1.12-0ubuntu3
  Candidate: 1.3.3-0ubuntu1
  Version table:
     1.3.3-0ubuntu1 500
        500 http://security.ubuntu.com/ubuntu noble-security/main amd64 Packages
 *** 1.1.12-0ubuntu3 500
        100 /var/lib/dpkg/status
)");
  REQUIRE(found.size() == 2);
  CHECK(
      found[0].what ==
      "containerd is held at 1.7.24-0ubuntu1, and the security update 1.7.28-0ubuntu1 is waiting");
  CHECK(found[0].remedy.with_file == "reboot --update");
  CHECK_THAT(found[1].remedy.command, Catch::EndsWith("runc && apt-mark hold runc"));
}
