#pragma once
#include <map>
#include <optional>
#include <string>

#include "host/clock.h"
#include "host/files.h"

/// The files that decide whether a node's components start: manifests, kubeconfigs, and those of
/// the kubelet, the runtime and the pod network.
namespace kcluster {

struct TrackedFile {
  std::string reader;  ///< as in diagnosis/changed_file.h
  std::string text;    ///< of a kubeconfig without its credentials, but with all its lines
  unsigned mode = 0600;
  Time modified{};
  /// Only a flag names it, so it may be much older than its use on this node.
  bool is_named_by_flag = false;
};
using TrackedFiles = std::map<std::string, TrackedFile>;  ///< by path

/// Those that exist and can be read.
TrackedFiles tracked_files(const Files& files);
std::optional<TrackedFile> read_tracked_file(const std::string& path, const std::string& reader,
                                             const Files& files);

bool is_tracked_kubeconfig(const std::string& path);
/// The URL in a kubeconfig that has exactly one; else "".
std::string only_server_in(const std::string& kubeconfig);

/// A tracked text with the credentials of the file that is there now; nullopt: that lacks one.
std::optional<std::string> with_credentials(const std::string& text, const std::string& present);

}  // namespace kcluster
