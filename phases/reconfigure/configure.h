#pragma once
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/event.h"
#include "host/clock.h"
#include "host/files.h"
#include "plan/pods/manual_changes.h"
#include "plan/pods/static_pod.h"

/// Between a cluster's configuration and the files of a node, in both directions.
namespace kcluster {

/// What becomes of a setting that both configurations have, and that never reached this node.
enum class Unapplied { applied, left };

/// Edits manifests and certificates by what differs between the two configurations. Whatever else
/// people or patches changed in them stays.
void configure_control_plane(const Config& before, const Config& after, const Surroundings& around,
                             Files& files, Time now, Unapplied unapplied = Unapplied::applied);
/// The same for the kubelet's configuration file. Returns whether it changed. The machine's own
/// settings are those of `around` before, and those in `files` after.
bool configure_kubelet(const Config& before, const Config& after, const Surroundings& around,
                       Files& files, Unapplied unapplied = Unapplied::applied);

/// Gives this node's etcd the image with that tag, unless it runs that patch release or a newer
/// one. Throws Error (exit usage) for another minor version, and on a node without etcd.
void raise_etcd_patch(const std::string& tag, Files& files);

/// What this node's manifests have otherwise than the configuration says.
std::vector<ManualChange> manual_edits(const Config& config, const Surroundings& around,
                                       const Files& files);
/// The configuration with all of them that it can express and that suit every control plane, and
/// with the extra SANs of the API server's certificate.
Config adopted(Config config, const Surroundings& around, const Files& files);

/// The static pods that init would write, by component.
std::map<std::string, Json> generated_pods(const Config& config, Surroundings around);

/// Runs argv in the component's container and returns its output; throws if it cannot.
using RunComponent =
    std::function<std::string(const std::string& component, const std::vector<std::string>& argv)>;
/// Has each running component parse the flags that the draft changes. Throws Error (exit usage) for
/// one it rejects, and for a host path that a new volume requires and the node lacks. `stored` is
/// the configuration before the change.
void check_draft(const Files& draft, const Files& node, const ClusterConfiguration& stored,
                 const RunComponent& run, const Tell& tell);

}  // namespace kcluster
