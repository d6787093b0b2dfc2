#pragma once
#include <functional>
#include <memory>
#include <string>

#include "base/error.h"
#include "base/json.h"
#include "host/dialog.h"

namespace kcluster {

/// No connection to a machine, for a reason that may pass: it is off, or the network is down.
class Unreachable : public Error {
 public:
  using Error::Error;
};

/// Carries the messages of protocol.h to a machine's agent. That agent ends with it.
class Connection {
 public:
  using Events = std::function<void(const Json&)>;

  virtual ~Connection() = default;
  /// Sends the request with `bytes`, and replaces those by the ones that come with the response.
  /// Throws Unreachable. One thread at a time may call it.
  virtual Json exchange(const Json& request, std::string& bytes, const Events& events) = 0;
};

/// To an agent at the other end of a program such as ssh.
std::unique_ptr<Connection> connection_over(std::unique_ptr<Dialog> dialog);

}  // namespace kcluster
