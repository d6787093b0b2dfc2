#pragma once
#include <functional>
#include <string>

#include "base/json.h"
#include "host/files.h"

/// Edits of a node's files that leave everything else in them as it is.
namespace kcluster {

/// Rewrites a file that exists, keeping its mode.
void edit_file(Files& files, const std::string& path,
               const std::function<std::string(const std::string&)>& edit);

/// The component's static pod; null if this node has none.
Json read_pod(const Files& files, const std::string& component);
/// Leaves the manifest's text alone unless the pod changes.
void edit_pod(Files& files, const std::string& component, const std::function<void(Json&)>& edit);

/// Adds it to kubeadm-flags.env, or beside --config if the kubelet's unit does not read that file.
void add_kubelet_flag(const std::string& flag, Files& files);

}  // namespace kcluster
