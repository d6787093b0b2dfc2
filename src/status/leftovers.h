#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "base/finding.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "kube/client.h"

/// What kcluster sets up for a while, and what is still there after a kill or a power failure.
namespace kcluster {

/// The comments of the firewall rules that divert clients while an API server restarts. The second
/// is also the name of the unit that removes its rule.
inline constexpr const char *kForwardingComment = "kcluster-virtual-ip",
                            *kHoldComment = "kcluster-api-hold";
/// Describes the first kind of rules. It ends with a reboot, as they do.
inline constexpr const char* kForwardingNote = "/run/kcluster-api-forwarding.json";

/// For an agent's secret files. The name says which process owns it.
Path agent_directory(const Path& parent, long pid);

/// Firewall rules, and the directories of agents and drills, whose owners are gone.
std::vector<Finding> node_leftovers(const Files& files, const System& system, Time now);

/// Removes those, then checks again, and reports what is gone and what is still there.
void remove_leftovers(Files& files, System& system, Time now, const Tell& sink);
/// For a dry run: reports what that would remove.
void announce_leftovers(const Files& files, const System& system, Time now, const Tell& sink);

/// Whether every rule with that comment could be deleted, in several attempts.
bool remove_firewall_rules(const std::string& comment, System& system);

/// Webhooks that a restore has suspended, and workloads that a rehearsal holds. In a rehearsal both
/// are intended, and only warnings.
std::vector<Finding> cluster_leftovers(const Client& api);

inline constexpr const char* kRehearsalPolicy =
    "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/kcluster-rehearsal";
inline constexpr const char* kRehearsalBinding =
    "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/kcluster-rehearsal";

}  // namespace kcluster
