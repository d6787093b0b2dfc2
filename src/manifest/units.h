#pragma once
#include <string>
#include <vector>

/// The text of kcluster's systemd units, from templates/systemd.
namespace kcluster {

/// The service that approves kubelets' serving certificates once: it runs those words.
std::string approval_service(const std::vector<std::string>& command);
/// The timer that starts it at times as systemd.time(7) writes them.
std::string approval_timer(const std::string& schedule);

/// The service that removes local-path's deleted volumes when they are due, and its timer.
std::string volume_expiry_service(const std::vector<std::string>& command);
std::string volume_expiry_timer(const std::string& schedule);

/// The service that takes one backup: it runs those words.
std::string backup_service(const std::vector<std::string>& command);
/// The timer that starts it at a time as systemd.time(7) writes it ("daily", "*-*-* 03:00"), later
/// when the node was down then.
std::string backup_timer(const std::string& schedule);
std::string changes_service(const std::vector<std::string>& command);
std::string changes_timer();

/// The service that renews what ends soon: it runs those words.
std::string renewal_service(const std::vector<std::string>& command);
/// The timer that starts it at a time as systemd.time(7) writes it, each node at another moment
/// within an hour, later when the node was down then. Throws Error (exit usage) for what is no such
/// time.
std::string renewal_timer(const std::string& schedule);

/// The systemd service that runs `PROGRAM recover`, at boot before the kubelet: what a command left
/// that was cut off with the kubelet at rest is put back.
std::string recover_service(const std::string& program);

/// The timer that starts it every five seconds meanwhile, for the case that the command is killed.
std::string recover_timer();

/// The service that keeps the virtual IP's peers up to date: it runs those words.
std::string virtual_ip_sync_service(const std::vector<std::string>& command);
/// Runs keepalived with that configuration.
std::string virtual_ip_service(const std::string& program, const std::string& config);

/// The service that keeps the API balancer's servers up to date: it runs those words.
std::string api_balancer_sync_service(const std::vector<std::string>& command);

/// The systemd service that keeps this node's part of the bridge network up to date: it runs
/// `PROGRAM pod-network sync --watch`, allowed to change the network and its own files.
std::string keeper_service(const std::string& program);

/// The service that writes the metrics for node_exporter: it runs those words.
std::string metrics_service(const std::vector<std::string>& command);
std::string uncordon_service(const std::vector<std::string>& command);
std::string monitor_service(const std::vector<std::string>& command);

}  // namespace kcluster
