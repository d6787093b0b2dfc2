#pragma once
#include <functional>
#include <string>
#include <vector>

#include "host/clock.h"
#include "host/memory_files.h"
#include "kubernetes/paths.h"
#include "pki/subject.h"
#include "plan/reconfigure/change.h"

/// A NodeChange is drafted by editing MemoryFiles that lie over the node's files.
namespace kcluster {

FileState file_state(const Files& files, const std::string& path);

/// Adds to the change every file in which the draft differs from the node, the static pods that
/// read one of them when they start, and their new images.
void take_draft(const MemoryFiles& draft, const Files& node, NodeChange& change);

/// Rewrites a file that exists, keeping its mode.
void edit_file(Files& files, const std::string& path,
               const std::function<std::string(const std::string&)>& edit);

/// The component's static pod; null if this node has none.
Json read_pod(const Files& files, const std::string& component);
/// Leaves the manifest's text alone unless the pod changes.
void edit_pod(Files& files, const std::string& component, const std::function<void(Json&)>& edit);

struct SignedFiles {
  std::string certificate, key, ca_certificate;
};
/// Signs a certificate again with names added and removed; key, usages and expiry stay. Needs the
/// CA's key beside its certificate, but only if the names change.
void change_sans(const SignedFiles& pair, const std::vector<std::string>& added,
                 const std::vector<std::string>& removed, Files& files, Time now);
std::vector<std::string> san_list(const Sans& sans);

}  // namespace kcluster
