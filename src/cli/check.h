#pragma once
#include "cli/session.h"

namespace kcluster {

void add_check(CLI::App& command, Session& session);

}  // namespace kcluster
