#pragma once
#include <string>

#include "base/error.h"
#include "base/json.h"
#include "host/clock.h"
#include "host/system.h"
#include "kubernetes/paths.h"
#include "node/user_phases/program.h"
#include "plan/machines/survey.h"

/// `kcluster apply` keeps one ssh connection to each machine, with `kcluster agent` at its other
/// end. Both are the same build. They exchange lines of JSON: a request {"op": …}, any number of
/// {"event": …}, then {"result": …} or {"error": …}. Empty lines show that the driver is alive.
/// A piece of a file follows its line as it is, and the line's "bytes" says how long it is.
namespace kcluster {

inline constexpr const char* kAgentReady = "kcluster: ready";
/// On a machine: the copy of kcluster that was sent (templates/start-agent.sh), and other
/// transfers.
inline constexpr const char* kAgentCache = paths::agent_cache;
inline constexpr Seconds kHeartbeat{3};
/// After this long without a line the agent ends, which frees the machine's lock.
inline constexpr Seconds kDriverGone{20};
/// Of a file in one message, in bytes.
inline constexpr std::size_t kTransferPiece = 1U << 20;

/// A kcluster or a set-up script that fails writes "ERROR\0REMEDY" to the file that this names.
inline constexpr const char* kErrorFileVariable = "KCLUSTER_ERROR_FILE";

/// Names a directory with a bundle's Packages file. The set-up scripts then use no other source.
inline constexpr const char* kPackagesVariable = "KCLUSTER_PACKAGES";

/// The remedy for a failed preflight check; `kcluster apply` has no flag for it.
inline constexpr const char* kIgnoreInFile =
    "fix that, or list the check in nodeRegistration.ignorePreflightErrors of an InitConfiguration";

/// How a program on a machine has ended.
struct Ending {
  int exit = 0;
  std::string out = {}, err = {};
  std::string error = {}, remedy = {};  ///< from its error file; "": it has written none
};

/// What such a file has for that error.
std::string error_file_text(Error error);
/// `error_file` may be empty.
Ending ending_of(Outcome outcome, const std::string& error_file);

struct TcpTarget {
  std::string name, address;
  unsigned port = 0;
};

/// Output of programs need not be UTF-8.
inline std::string message_line(const Json& message) {
  return message.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SeenUnit, name, file_state, active, crashing, is_dependency,
                                   lost_program)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeServices, units, kubelet_program, credentials_fault,
                                   is_paused)
NLOHMANN_JSON_SERIALIZE_ENUM(Unfinished, {{Unfinished::none, ""},
                                          {Unfinished::init, "init"},
                                          {Unfinished::join, "join"},
                                          {Unfinished::upgrade_etcd, "upgrade etcd"},
                                          {Unfinished::upgrade_apply, "upgrade apply"},
                                          {Unfinished::upgrade_node, "upgrade node"},
                                          {Unfinished::drain, "drain"}})
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BackupTimerState, service, timer, checksums)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MachineFacts, addresses, program, same_program, kubelet,
                                   cri_sockets, keepalived, node, cas, server, control_plane,
                                   unfinished, backup_timer, networks, cni_file, advertise_address,
                                   images, bridge_timer, initial_control_planes, etcd_member,
                                   restore, restore_finished, recovery, kubelet_socket, file_sets,
                                   kubelet_config, other_kubeconfig, has_open_runtime_upgrade,
                                   etcd_image, owes_backup, newer_kcluster, packaged_program,
                                   needs_reboot, changing_cas, init_has_graceful_shutdown,
                                   upgrade_target, haproxy, balanced_servers, services, system,
                                   skopeo, lacks_libcurl, timers, has_bridge_parts, lacks_x86_64_v2,
                                   init_encrypts_secrets, monitor, due_sources)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FileSetPreview, paths, restarts, removed, notes, diffs, warnings,
                                   settings, due)

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PhaseFacts, command, node, role, address, version,
                                   previous_version, moment)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(TcpTarget, name, address, port)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Ending, exit, out, err, error, remedy)

}  // namespace kcluster
