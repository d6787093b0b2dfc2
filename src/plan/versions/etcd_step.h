#pragma once
#include <optional>
#include <string>
#include <vector>

#include "config/types.h"
#include "kubernetes/versions.h"
#include "plan/versions/seen.h"

/// etcd goes up a minor version only from a certain patch release of the one before.
namespace kcluster {

/// The oldest patch release that these members may run before they go to `target`, whether they do
/// or not. nullopt: any will do, or a member has gone up already.
std::optional<Version> etcd_floor(const std::vector<Version>& members, const Version& target);

/// In the form of another tag of its repository: "3.6.11-0" like "3.6.8-1", and "v3.6.11-arm64"
/// like "v3.6.8-arm64". Like a tag that is no version, it has registry.k8s.io's form.
std::string etcd_tag(const Version& version, const std::string& like);
/// That of any member; "": none was seen.
std::string running_etcd_tag(const SeenVersions& seen);

/// The image that several members need on their way from the previous Kubernetes minor's etcd to
/// this configuration's; "": none.
std::string intermediate_etcd_image(const ClusterConfiguration& cluster);

}  // namespace kcluster
