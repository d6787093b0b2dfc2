#pragma once
#include <memory>

#include "http/http.h"
#include "tests/fleet/simulator/computer.h"

namespace kcluster::simulated {

/// From that machine to an API server, or to a health port of its own. Nobody checks credentials.
std::shared_ptr<Http> dial(Computer& from, const std::string& url);

}  // namespace kcluster::simulated
