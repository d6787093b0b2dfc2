#include "base/host_port.h"

#include <catch2/catch.hpp>

using namespace kcluster;

TEST_CASE("a host and its port are split however they are written") {
  const auto [text, host, port] = GENERATE(table<std::string, std::string, std::string>({
      {"cka-control:6443", "cka-control", "6443"},
      {"cka-control", "cka-control", ""},
      {":10249", "", "10249"},
      {"[fd00::1]:6443", "fd00::1", "6443"},
      {"[fd00::1]", "fd00::1", ""},
      {"fd00::1", "fd00::1", ""},
      {"[fd00::1", "[fd00::1", ""},
      {"[", "[", ""},
      {"", "", ""},
  }));
  CAPTURE(text);
  CHECK(split_host_port(text).host == host);
  CHECK(split_host_port(text).port == port);
}

TEST_CASE("a port is a number from 1 to 65535") {
  CHECK(HostPort{"a", "65535"}.port_number() == 65535U);
  for (const auto* port : {"", "0", "65536", "-1", "80x", " 80"})
    CHECK_FALSE(HostPort{"a", port}.port_number());
}

TEST_CASE("a URL without a port has that of HTTPS") {
  CHECK(url_host("https://[fd00::1]/healthz") == "fd00::1");
  CHECK(url_port("https://[fd00::1]/healthz") == 443);
  CHECK(url_port("https://[fd00::1]:6443/a:1") == 6443);
}
