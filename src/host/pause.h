#pragma once
#include <stop_token>

#include "host/clock.h"

namespace kcluster {

/// Lets that time pass; false, and at once, when a stop is requested.
bool pause_for(Millis span, const std::stop_token& stop);

}  // namespace kcluster
