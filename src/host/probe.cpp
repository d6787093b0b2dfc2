#include "host/probe.h"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <cerrno>
#include <memory>

#include "host/fd.h"

namespace kcluster {

bool answers_tcp(const std::string& address, unsigned port, Millis limit) {
  const addrinfo hints{.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found) != 0)
    return false;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> peer(found, ::freeaddrinfo);
  const Fd socket(
      checked(::socket(peer->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)));
  int fault = ::connect(socket.get(), peer->ai_addr, peer->ai_addrlen) == 0 ? 0 : errno;
  pollfd done{socket.get(), POLLOUT, 0};
  socklen_t size = sizeof fault;
  if (fault == EINPROGRESS && ::poll(&done, 1, static_cast<int>(limit.count())) > 0)
    ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &fault, &size);
  return fault == 0 || fault == ECONNREFUSED;
}

}  // namespace kcluster
