#pragma once
#include <optional>

#include "diagnosis/examination.h"
#include "ports/ports.h"

/// Compares a node's files, and the add-ons' objects, with what last worked.
namespace kcluster {

/// Rendering the configuration takes seconds while the API is down, so `doctor` does it only on a
/// node where something fails.
enum class Render { never, if_unhealthy, always };

/// examine(), with Examination::changed filled in.
Examination examine_and_compare(Ports& ports, Render render = Render::if_unhealthy);

/// If the examination shows a healthy node, it records each file that its reader has worked with.
/// It never fails, and does nothing while another command has the node's lock.
void record_if_healthy(const Examination& seen, Ports& ports);

}  // namespace kcluster
