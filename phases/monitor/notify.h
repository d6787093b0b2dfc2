#pragma once
#include "phases/monitor/plan/settings.h"
#include "ports/ports.h"
#include "status/cluster_status.h"

namespace kcluster {

/// Sends what is news in this control plane's status, and the heartbeat. `api` is the API server
/// that has responded; null: none has. Throws Error if a message could not be sent.
void notify_of_news(const ClusterStatus& status, const MonitorSettings& settings,
                    const std::shared_ptr<Http>& api, Ports& ports);

/// Throws Error unless the URL, the command and the heartbeat all work.
void send_test_message(const MonitorSettings& settings, Ports& ports);

}  // namespace kcluster
