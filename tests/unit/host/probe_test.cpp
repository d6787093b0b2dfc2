#include "host/probe.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <catch2/catch.hpp>
#include <thread>

#include "base/attempt.h"
#include "host/fd.h"
#include "host/network.h"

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

TEST_CASE("a port is not blocked while the machine's own preflight tries to listen on it") {
  unsigned port = 20'443;
  while (!can_listen(port, "127.0.0.1")) ++port;
  const std::jthread preflight([port](const std::stop_token& stop) {
    while (!stop.stop_requested()) attempt([&] { return can_listen(port, "127.0.0.1"); });
  });
  int rejected = 0;
  for (int round = 0; round < 2000; ++round)
    rejected += probe_tcp("127.0.0.1", port, Millis(1)) == ProbeResult::rejected ? 1 : 0;
  CHECK(rejected == 0);
}
