#pragma once
#include <map>
#include <string>
#include <vector>

#include "kube/kubeconfig.h"

namespace kcluster {

/// A user's kubeconfig as a document; an empty one if there is no file. Throws Error (exit usage)
/// for a file that is none, which a merge would destroy.
Json read_user_kubeconfig(const Path& path, const Files& files);

/// What makes an entry of a kubeconfig this cluster's.
struct ClusterOrigin {
  std::string uid;         ///< of its namespace kube-system
  std::string file = {};   ///< that it was applied from; "": unknown
  bool rehearsal = false;  ///< a copy, with the UID of its original
};

/// Whether kcluster added this cluster to the document, or one that was built from the same file at
/// the same address. A restored cluster with another file and another address is another one.
bool has_own_entry(const Json& document, const Kubeconfig& cluster, const ClusterOrigin& origin);

/// The user of that entry, as a kubeconfig has it; null: there is none.
Json own_entry_user(Json document, const Kubeconfig& cluster, const ClusterOrigin& origin);

/// Adds the cluster, its user and a context under one name, and returns it: the cluster's, with a
/// number if that is taken. Only its own entries are ever replaced. It becomes the current context
/// if there is none, unless it is a rehearsal. `others` are the documents that kubectl merges with
/// this one.
std::string merge_kubeconfig(Json& document, const Kubeconfig& added, const ClusterOrigin& origin,
                             const std::vector<Json>& others = {});

/// Gives the entry `name` a context "NAME@NODE" for each of these control planes, with its user,
/// and removes those of others. Entries that kcluster did not add stay as they are.
void merge_control_plane_contexts(Json& document, const std::string& name,
                                  const std::map<std::string, Kubeconfig>& control_planes);

/// Brings plain copies of that admin.conf up to date, such as the one that `init` tells people to
/// make. Their cluster has the same server and one of its CAs.
void refresh_copies(Json& document, const Kubeconfig& admin);

/// The client certificates, as PEM, that `apply` would replace: of the entries that were added from
/// that Machines file, and of the administrator's entries that trust that CA.
std::vector<std::string> refreshed_certificates(Json document, const std::string& ca,
                                                const std::string& file);

}  // namespace kcluster
