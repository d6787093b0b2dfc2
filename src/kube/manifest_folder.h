#pragma once
#include <string>
#include <vector>

#include "host/files.h"

namespace kcluster {

/// A file in /etc/kubernetes/manifests that does not belong there. The kubelet reads every file
/// whose name does not begin with a dot, whatever its ending is.
struct StrayManifest {
  /// copy: the kubelet runs it as the pod of another file, or as a second one beside it;
  /// no_pod: the kubelet can make nothing of it.
  enum class Kind { copy, no_pod };
  std::string path;
  Kind kind = Kind::copy;
  std::string pod;       ///< of a copy: "etcd"
  std::string original;  ///< of a copy: where that pod's manifest belongs
  bool alone = false;    ///< there is no file at `original`: this one is what runs
  std::string fault;     ///< of no_pod: why it is none

  std::string what() const;       ///< one sentence with the path, without a full stop
  std::string move_away() const;  ///< the command that moves it out of the kubelet's sight
  /// The command for a node that is to go on running what it runs: of one that is alone, the one
  /// that gives it its name back.
  std::string remedy() const;
};

/// All of them, by name. A static pod of the user's own is fine; so are folders, which the kubelet
/// does not enter, and a component's own manifest whatever is in it. Throws Error when the folder
/// cannot be read.
std::vector<StrayManifest> stray_manifests(const Files& files);

/// Before a static pod is stopped or replaced, which a copy of its manifest would defeat. Throws
/// Error (exit preflight).
void refuse_copied_manifests(const Files& files);

}  // namespace kcluster
