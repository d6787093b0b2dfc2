#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/machines/file_sets.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Where a machine keeps the list of a FileSet, with the files that it has replaced; 0600.
std::string file_list_path(const std::string& set);

std::string edited_copy_path(const std::string& path);
/// Whether the machine has that file from that set.
bool is_in_file_list(const std::string& path, const std::string& set, const Files& files);

/// From a file with what file_set_document() wrote. Throws Error (exit usage) for any other.
FileSet read_file_set(const std::string& path, const Files& files);

/// The edits that give this machine the set, in an order that is safe to interrupt; the list is
/// among them. When a file leaves the set, the one that it had replaced always comes back. If it
/// was edited on the machine, it is saved as edited_copy_path() first; without an original it
/// stays. Both are told as warnings. Throws Error for an unknown owner, for a directory in a file's
/// place, and for two paths of one file.
std::vector<FileEdit> plan_managed_files(const FileSet& set, const ReadPorts& ports,
                                         const Tell& tell);

/// Throws Error (exit usage) if a static pod of the draft names a file that the edits remove.
void refuse_removal_of_named_files(const std::vector<FileEdit>& edits, const Files& draft);

}  // namespace kcluster
