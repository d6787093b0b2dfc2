#pragma once
#include <string>
#include <string_view>

#include "base/error.h"
#include "host/system.h"

/// How a copy fails. Only CopyFailed says anything about its data, its flags or its version.
namespace kcluster {

/// The copy cannot go on, so no further request will succeed.
class CopyStopped : public Error {
 public:
  using Error::Error;
};

/// Its etcd or API server has run, and has refused its flags or its data.
class CopyFailed : public CopyStopped {
 public:
  using CopyStopped::CopyStopped;
};

/// Its API server has kept asking to try again, or has not responded.
class CopyIsSlow : public Error {
 public:
  using Error::Error;
};

/// Whether a message of etcd or the API server blames a time limit.
bool reports_timeout(std::string_view message);

/// For a program of the copy that has ended, such as "etcd". Throws CopyFailed with `remedy` if it
/// has given up by itself, and CopyStopped if it was killed, could not be run, or ran out of time.
[[noreturn]] void throw_program_ended(const std::string& program, const Outcome& outcome,
                                      const std::string& last_words,
                                      const std::string& remedy = "");

}  // namespace kcluster
