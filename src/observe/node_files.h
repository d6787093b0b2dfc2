#pragma once
#include <map>
#include <string>
#include <vector>

#include "host/files.h"
#include "kubernetes/node_files.h"

/// The list of kubernetes/node_files.h, on one node.
namespace kcluster {

/// The usual places, and those that this node's units, flags and settings name.
std::vector<FilePlace> file_places(const Files& files);

/// What exists in that place, which may include directories. Of a whole tree, only its root. A
/// directory that cannot be listed counts as empty.
std::vector<std::string> paths_in_place(const FilePlace& place, const Files& files);

/// By path, all that exists in file_places(), except credentials.
std::map<std::string, FilePlace> files_without_credentials(const Files& files);

/// Whether the component has to restart after a change of that file, which need not exist.
bool reads_at_start(const std::string& component, const std::string& path,
                    std::span<const FilePlace> places);

}  // namespace kcluster
