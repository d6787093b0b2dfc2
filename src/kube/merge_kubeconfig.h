#pragma once
#include <string>

#include "kube/kubeconfig.h"

namespace kcluster {

/// A user's kubeconfig as a document; an empty one if there is no file. Throws Error (exit usage)
/// for a file that is none, which a merge would destroy.
Json read_user_kubeconfig(const Path& path, const Files& files);

/// Adds the cluster, its user and a context under one name, and returns it: the cluster's, with a
/// number if that is taken. Only entries that were made for the same `uid` are ever replaced. It
/// becomes the current context if there is none.
std::string merge_kubeconfig(Json& document, const Kubeconfig& added, const std::string& uid);

}  // namespace kcluster
