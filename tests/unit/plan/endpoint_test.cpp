#include "base/host_port.h"

#include <catch2/catch.hpp>

namespace kcluster {

TEST_CASE("a URL is taken apart with or without a port, a path or IPv6's brackets") {
  CHECK(url_endpoint("https://lb.example:6443/") == "lb.example:6443");
  CHECK(url_host("https://lb.example:6443/k8s/clusters/a") == "lb.example");
  CHECK(url_host("https://[fd00::1]:2379") == "fd00::1");
  CHECK(url_host("https://[fd00::1]/hook") == "fd00::1");
  CHECK(url_host("192.168.1.20:2379") == "192.168.1.20");
  CHECK(url_host("").empty());
  CHECK(url_port("https://[fd00::1]:8443/hook") == 8443);
  CHECK(url_port("https://[fd00::1]/hook") == 443);
  CHECK(url_port("https://policy.example") == 443);
}

}  // namespace kcluster
