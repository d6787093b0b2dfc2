#pragma once
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/json.h"
#include "cri/cri.h"
#include "host/files.h"

namespace kcluster {

struct StaticPodFile {
  std::string path;
  Json pod;

  std::string name() const;  ///< "namespace/name"
  bool is_control_plane() const;
};

/// Every file in the kubelet's staticPodPath that holds a Pod.
std::vector<StaticPodFile> static_pod_files(const Files& files);

/// Those of them that have a running container.
std::vector<StaticPodFile> running_static_pods(std::vector<StaticPodFile> pods, const Files& files,
                                               const Cri& runtime);

/// Those that a kubelet since v1.34 refuses, because they refer to an API object. None if its
/// feature gate for that is off.
std::vector<StaticPodFile> static_pods_with_references(const Files& files);
bool refuses_references(const std::string& kubelet_version);
Finding refused_static_pod(const StaticPodFile& file, const std::string& kubelet_version);

}  // namespace kcluster
