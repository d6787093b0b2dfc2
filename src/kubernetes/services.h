#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/finding.h"

/// The systemd units that a node needs, and what keeps them from running or from starting again.
/// `doctor`, `reboot`, the upgrade's preflight and the repairs of `apply` all judge by this.
namespace kcluster {

/// Timers that users ask for.
inline constexpr const char* certs_renew_timer = "kcluster-certs-renew";
inline constexpr const char* certs_approve_serving_timer = "kcluster-certs-approve-serving";
inline constexpr const char* expire_volumes_timer = "kcluster-expire-volumes";
inline constexpr const char* metrics_timer = "kcluster-metrics";
inline constexpr const char* monitor_timer = "kcluster-monitor";

inline constexpr const char* kKubeletUnit = "kubelet.service";
inline constexpr const char* kPackagedKubelet = "/usr/bin/kubelet";
inline constexpr const char* kRestartCheck = "KubeletRestart";

struct Service {
  enum class Kind { runtime, api_balancer, virtual_ip, kubelet, pod_network, timer };
  Kind kind = Kind::timer;
  std::string_view unit, title;
  std::string_view program = {}, package = {};  ///< empty if the unit only runs kcluster
  std::string_view reinstall = {};              ///< the command that writes its unit again
};

/// In the order in which they must start.
std::span<const Service> known_services();

struct SeenUnit {
  std::string name;
  std::string file_state = "enabled";  ///< as `systemctl is-enabled` prints it; "": there is none
  bool active = true;                  ///< also while it starts, but not between two crashes
  bool crashing = false;               ///< systemd keeps restarting it
  bool is_dependency = false;          ///< another service starts it, so it need not be enabled
  std::string lost_program = {};       ///< a path that it runs, and that does not exist
  bool last_run_failed = false;        ///< of a timer, since the boot
};

struct NodeServices {
  std::vector<SeenUnit> units = {};    ///< those of known_services() that this node uses
  std::string kubelet_program = {};    ///< that the kubelet's unit runs; "": unknown
  std::string credentials_fault = {};  ///< why the next kubelet could not use kubelet.conf
  bool is_paused = false;              ///< an unfinished command has stopped services on purpose
};

struct ServiceFault {
  enum class Kind { no_program, no_unit, masked_unit, disabled, stopped };
  const Service* service = nullptr;
  Kind kind = Kind::stopped;
  SeenUnit unit;
  std::string what;             ///< one sentence without a full stop
  std::string advice, command;  ///< on the node itself; either may be empty

  std::string remedy() const;
};

/// At most one for each unit, in the order of known_services().
std::vector<ServiceFault> service_faults(const NodeServices& seen);

enum class RestartOf { kubelet, machine };

/// Why the node would not come back after that restart, as errors named kRestartCheck.
std::vector<Finding> restart_obstacles(const NodeServices& seen, RestartOf restarted);

/// Whether a kubelet runs that would not start again.
bool restart_would_lose_kubelet(const NodeServices& seen);

}  // namespace kcluster
