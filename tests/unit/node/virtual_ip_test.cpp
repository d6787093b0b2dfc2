#include "node/endpoint/virtual_ip.h"

#include <catch2/catch.hpp>

#include "host/memory_system.h"

namespace kcluster {

TEST_CASE("the virtual IP is neither its network's address nor the broadcast address") {
  MemorySystem system;
  system.machine.facts.addresses = {{"eth0", "192.168.0.20", 23, true}};
  CHECK(virtual_ip_interface("192.168.0.255", "192.168.0.20", system) == "eth0");
  for (const auto* address : {"192.168.0.0", "192.168.1.255"})
    CHECK_THROWS_WITH(virtual_ip_interface(address, "192.168.0.20", system),
                      Catch::Contains("network or broadcast address"));
}

}  // namespace kcluster
