#pragma once
#include <memory>

#include "host/clock.h"
#include "http/http.h"

/// What a large or busy API server expects of its clients. Paths that name no resource, such as
/// /readyz, pass through both untouched.
namespace kcluster {

/// Asks for fewer items when a list's page is too large for one response. The caller gets a shorter
/// page than its `limit`, which the API allows.
std::shared_ptr<Http> with_fitting_pages(std::shared_ptr<Http> below);

/// Does not repeat a request before its Retry-After has passed. Within `patience` it waits and
/// tries again itself; beyond that, callers get the same 429 until the time is up.
std::shared_ptr<Http> throttled(std::shared_ptr<Http> below, const Clock& clock, Millis patience);

}  // namespace kcluster
