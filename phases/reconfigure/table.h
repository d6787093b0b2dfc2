#pragma once
#include <span>

#include "kube/client.h"
#include "kubernetes/paths.h"
#include "phases/reconfigure/plan/change.h"
#include "ports/ports.h"
#include "workflow/phase.h"

namespace kcluster {

/// All that applying a NodeChange does, in order; its rollback runs the same rows.
std::span<const Phase<NodeChange>> change_table();

}  // namespace kcluster
