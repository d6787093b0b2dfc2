#pragma once
#include "base/error.h"

namespace kcluster {

/// The peer does not speak TLS, or no version that kcluster accepts.
class NoTls : public Error {
 public:
  using Error::Error;
};

/// The server's certificate did not pass verification.
class UntrustedCertificate : public Error {
 public:
  using Error::Error;
};

}  // namespace kcluster
