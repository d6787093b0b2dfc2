#pragma once
#include <functional>
#include <string>
#include <vector>

#include "host/clock.h"
#include "host/memory_files.h"
#include "kubernetes/paths.h"
#include "node/edit_files.h"
#include "phases/reconfigure/plan/change.h"
#include "pki/subject.h"

/// A NodeChange is drafted by editing MemoryFiles that lie over the node's files.
namespace kcluster {

FileState file_state(const Files& files, const std::string& path);

/// Puts each file into its later state, in order.
void write_edits(const std::vector<FileEdit>& edits, Files& files);

/// A path in a flag of a static pod.
struct NamedFile {
  std::string flag, path;   ///< as the node knows it
  bool reread = false;      ///< the component notices a change without a restart
  bool is_mounted = false;  ///< it lies in one of the pod's host volumes
};
std::vector<NamedFile> named_files(const std::string& component, const Files& files);
/// Whether the component has to restart for one of the edits.
bool reads_changed_file(const std::string& component, const std::vector<FileEdit>& edits,
                        const Files& files);

/// Adds to the change every file in which the draft differs from the node, the static pods that
/// read one of them when they start, and their new images.
void take_draft(const MemoryFiles& draft, const Files& node, NodeChange& change);

struct SignedFiles {
  std::string certificate, key, ca_certificate;
};
/// Signs a certificate again with names added and removed; key, usages and expiry stay. Needs the
/// CA's key beside its certificate, but only if the names change.
void change_sans(const SignedFiles& pair, const std::vector<std::string>& added,
                 const std::vector<std::string>& removed, Files& files, Time now);
std::vector<std::string> san_list(const Sans& sans);

}  // namespace kcluster
