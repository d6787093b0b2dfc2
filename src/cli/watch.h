#pragma once
#include <functional>
#include <stop_token>
#include <string>

#include "base/report.h"

namespace kcluster {

/// Shows what `look` reports every two seconds, in place on a terminal, until Ctrl-C.
void watch_report(const std::function<Report()>& look, const std::string& output,
                  const std::stop_token& stop);

}  // namespace kcluster
