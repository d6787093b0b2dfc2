#pragma once
#include <set>
#include <string>
#include <vector>

#include "machines/executor/members.h"
#include "workloads/image_pulls.h"

namespace kcluster {

/// Pulls the images of the pods that a drain will evict, on the machines that may get them. It uses
/// those machines, so no lane may run meanwhile.
class ImagePuller {
 public:
  ImagePuller(bool is_forced, Members& members) : is_forced_(is_forced), members_(members) {}

  /// False if a registry has refused an image; that drained machine has then failed.
  bool prepare(const std::vector<std::string>& drained);

 private:
  std::vector<ImagePull> due_pulls(const std::string& name,
                                   const std::vector<std::string>& drained);
  /// "": it has worked, or was only worth a warning.
  std::string refusal_of(const ImagePull& pull);
  void pull_all(const std::vector<ImagePull>& pulls);

  bool is_forced_;
  Members& members_;
  std::set<std::pair<std::string, std::string>> tried_;  ///< node and image
};

}  // namespace kcluster
