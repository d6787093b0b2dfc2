#pragma once
#include "plan/machines/file_sets.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

/// The agent's side of a FileSet. In a cluster, that of `files` goes through reconfigure instead.
namespace kcluster {

/// Whether this machine has files of that set, or was interrupted in writing it.
bool has_file_set(const std::string& name, const Files& files);

FileSetPreview preview_file_set(const FileSet& set, const Ports& ports);

/// Writes it, restarts the runtime if that has to read it, and pulls the test images. After a
/// failure the files are as before; after an interruption the set is still due.
void write_file_set(const FileSet& set, Ports& ports);

}  // namespace kcluster
