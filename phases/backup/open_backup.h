#pragma once
#include <memory>
#include <stop_token>

#include "base/event.h"
#include "host/files.h"
#include "host/output_file.h"
#include "ports/ports.h"

namespace kcluster {

/// The snapshot or backup at a path, as people keep them: also compressed with gzip, in a tar file,
/// or both. Throws Error (exit usage) that says what else it is, and what to do with that.
std::unique_ptr<FileBytes> open_backup(const std::string& path, const Ports& ports,
                                       const std::stop_token& stop);

/// The same for bytes that came from elsewhere; `path` is for messages.
std::unique_ptr<FileBytes> unpack_backup(std::unique_ptr<FileBytes> file, const std::string& path,
                                         const Ports& ports, const std::stop_token& stop);

/// The first 512 bytes, which show the format, or all of a shorter file.
std::string head_of(const FileBytes& bytes);

OutputKind backup_output();

/// Whether a file of that name is an archive of kcluster's or a snapshot of etcd, also if it is
/// encrypted or compressed with gzip.
bool is_saved_backup(const FileBytes& bytes, const std::string& name);

/// The path that stands for "-".
inline constexpr const char* kStandardInput = "/dev/stdin";

}  // namespace kcluster
