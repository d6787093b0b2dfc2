#include "cri/containerd_line.h"

#include "base/error.h"

namespace kcluster {
namespace {

std::vector<std::pair<std::string, std::string>> metadata(const std::string& lease) {
  std::vector<std::pair<std::string, std::string>> made{{"containerd-namespace", "k8s.io"}};
  if (!lease.empty()) made.emplace_back("containerd-lease", lease);
  return made;
}

}  // namespace

ContainerdLine::ContainerdLine(const std::string& socket, std::stop_token stop,
                               const std::string& lease)
    : line_(socket, std::move(stop), metadata(lease)) {}

void ContainerdLine::check(const CallStatus& status, const std::string& doing) const {
  if (status.code == CallStatus::Code::unimplemented)
    throw Error(doing + ": only containerd gives access to its image store: " + status.message,
                "use containerd or CRI-O, or import the images with this runtime's own tools");
  line_.check(status, doing);
}

}  // namespace kcluster
