#pragma once
#include "base/error.h"

namespace kcluster {

/// This user has no credentials for the store that would do. Its other settings may be right.
class NoCredentials : public Error {
 public:
  using Error::Error;
};

}  // namespace kcluster
