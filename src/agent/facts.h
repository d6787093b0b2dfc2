#pragma once
#include <string>

#include "host/clock.h"
#include "host/system.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

namespace kcluster {

/// What this machine says of itself to `kcluster apply`. Changes nothing and asks no cluster.
MachineFacts observe_machine(const Files& files, const System& system, Time now,
                             const std::string& own_program);

bool belongs_to_package(const std::string& path, const System& system);

}  // namespace kcluster
