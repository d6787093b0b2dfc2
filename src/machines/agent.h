#pragma once
#include "ports/ports.h"

namespace kcluster {

/// The machine's end of machines/protocol.h: serves requests from `input` until that ends or stays
/// silent.
void serve_driver(int input, int output, Ports& ports);

}  // namespace kcluster
