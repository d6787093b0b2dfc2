#pragma once
#include <optional>
#include <string>
#include <vector>

#include "config/types.h"
#include "kubernetes/versions.h"

/// etcd goes up a minor version only from a certain patch release of the one before.
namespace kcluster {

/// The oldest patch release that these members may run before they go to `target`, whether they do
/// or not. nullopt: any will do, or a member has gone up already.
std::optional<Version> etcd_floor(const std::vector<Version>& members, const Version& target);

/// "3.6.11-0" for 3.6.11.
std::string etcd_tag(const Version& version);

/// The image that several members need on their way from the previous Kubernetes minor's etcd to
/// this configuration's; "": none.
std::string intermediate_etcd_image(const ClusterConfiguration& cluster);

}  // namespace kcluster
