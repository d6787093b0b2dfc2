#pragma once
#include "phases/monitor/plan/settings.h"
#include "ports/ports.h"

/// The timer of `status --monitor`. It runs every hour, and every minute if it notifies.
namespace kcluster {

/// Those of this node; without any, it notifies nobody. Throws Error if they are not valid.
MonitorSettings stored_monitor_settings(const Files& files);

bool has_workers_monitor(const Files& files);

/// admin.conf, or on a worker the kubelet's kubeconfig.
Path monitor_kubeconfig(const Files& files);

/// The digest of its settings; "": this node has no such timer.
std::string installed_monitor(const Files& files);

void install_monitor_timer(const MonitorSettings& settings, Ports& ports);
void remove_monitor_timer(Ports& ports);

}  // namespace kcluster
