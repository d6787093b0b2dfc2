#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "host/clock.h"
#include "host/files.h"

/// The files of kubernetes/node_files.h that `doctor` compares with their last healthy versions.
namespace kcluster {

struct TrackedFile {
  std::string reader;  ///< as in diagnosis/changed_file.h
  std::string text;    ///< of a kubeconfig without its credentials, but with all its lines
  unsigned mode = 0600;
  Time modified{};
  std::string pattern = {};  ///< of its FilePlace; the record does not store it
};
using TrackedFiles = std::map<std::string, TrackedFile>;  ///< by path

/// Those that exist and can be read.
TrackedFiles tracked_files(const Files& files);
std::optional<TrackedFile> read_tracked_file(const std::string& path, const std::string& reader,
                                             const Files& files);

/// Those of the usual places. A file that only a flag names may be much older than its use.
std::set<std::string> tracked_patterns();
/// Whether a file at that path would be tracked on any node.
bool is_tracked_path(const std::string& path);
bool is_tracked_kubeconfig(const std::string& path);
/// The URL in a kubeconfig that has exactly one; else "".
std::string only_server_in(const std::string& kubeconfig);

/// A tracked text with the credentials of the file that is there now; nullopt: that lacks one.
std::optional<std::string> with_credentials(const std::string& text, const std::string& present);

}  // namespace kcluster
