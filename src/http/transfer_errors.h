#pragma once
#include "base/error.h"
#include "base/timed_out.h"

namespace kcluster {

/// The response's body is longer than Endpoint::largest_body.
class ResponseTooLarge : public Error {
 public:
  using Error::Error;
};

/// The peer has neither accepted nor refused the TCP connection in time. Its kernel does that even
/// for a busy server, so the machine is off or something drops the packets.
class NoConnection : public TimedOut {
 public:
  using TimedOut::TimedOut;
};

}  // namespace kcluster
