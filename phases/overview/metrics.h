#pragma once
#include "host/output_file.h"
#include "phases/overview/report/metrics.h"
#include "workflow/runner.h"

namespace kcluster {

/// Debian's and Ubuntu's packages create it when an update needs a reboot.

/// Where the package prometheus-node-exporter looks.
inline constexpr const char* kDefaultTextfile = "/var/lib/prometheus/node-exporter/kcluster.prom";

NodeUpkeep observe_upkeep(Runner& runner);

/// Installs the timer that writes `status -o prometheus` to that file once a minute.
void install_metrics_timer(const Path& textfile, Ports& ports);

OutputKind metrics_output();

}  // namespace kcluster
