#pragma once
#include "ports/ports.h"

namespace kcluster {

/// Runs an agent for the requests from `input`, until that ends or stays silent.
void serve_driver(int input, int output, Ports& ports);

}  // namespace kcluster
