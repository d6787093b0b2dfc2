#include "host/probe.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <catch2/catch.hpp>

#include "host/fd.h"

using namespace kcluster;

TEST_CASE("a TCP probe tells an open port from a closed one") {
  constexpr Seconds kLimit{30};
  const Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  checked(::bind(socket.get(), reinterpret_cast<sockaddr*>(&address), size));
  checked(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &size));
  const unsigned port = ntohs(address.sin_port);

  CHECK(probe_tcp("127.0.0.1", port, kLimit) == ProbeResult::closed);
  checked(::listen(socket.get(), 1));
  CHECK(probe_tcp("127.0.0.1", port, kLimit) == ProbeResult::accepted);
  CHECK(probe_tcp("no address", port, kLimit) == ProbeResult::rejected);
}
