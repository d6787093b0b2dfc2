#pragma once
#include <functional>
#include <memory>

#include "host/clock.h"
#include "http/http.h"

namespace kcluster {

/// For a copy's API server, which runs at the lowest priority. It repeats a request that gets no
/// response, or one that says to try again, and throws CopyIsSlow once such requests have used up
/// `patience` together. `check` runs before each attempt and after each failure, and what it throws
/// is passed on. For one thread only.
std::shared_ptr<Http> patient_http(std::shared_ptr<Http> server, const Clock& clock,
                                   Millis patience, std::function<void()> check);

}  // namespace kcluster
