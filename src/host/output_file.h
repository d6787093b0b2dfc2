#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "host/files.h"

/// Every file that a user names for a command's output is written through these functions.
namespace kcluster {

struct OutputKind {
  const char* name = "";  ///< with its article: "a backup"
  /// Whether an existing file, which is not empty, is of this kind and so may be replaced.
  std::function<bool(const FileBytes&)> recognizes;
  Mode mode;  ///< before the umask
  const char* remedy = "choose another name";
};

/// Where the output goes: links are followed, also to a file that does not exist yet. Throws Error
/// (exit usage) for a directory, a device, a pipe and a file of another kind. It changes nothing,
/// so a command can call it before its work begins.
Path output_path(const Path& named, const OutputKind& kind, const Files& files);

/// The same, and it makes the missing directories. For code that creates the file itself.
Path prepare_output(const Path& named, const OutputKind& kind, Files& files);

/// Both also throw Error if another process is writing that file.
std::unique_ptr<NewFile> create_output(const Path& named, const OutputKind& kind, Files& files);
void write_output(const Path& named, const OutputKind& kind, std::string_view text, Files& files);

/// At most that many bytes from the beginning.
std::string first_bytes(const FileBytes& bytes, std::size_t count);

}  // namespace kcluster
