#include "host/fault.h"

#include <fmt/format.h>

#include <cstring>
#include <iterator>

#include "base/error.h"

namespace kcluster {
namespace {

struct Remedy {
  int code;
  const char* text;
};

constexpr Remedy kRemedies[] = {
    {EACCES, "run as root"},
    {EPERM, "run as root; lsattr shows whether the file is immutable"},
    {ENOSPC, "free some disk space; df shows what is full"},
    {EDQUOT, "raise the disk quota"},
    {EROFS, "remount the file system read-write"},
    {EISDIR, "move the directory away: a file is expected there"},
    {ENOTDIR, "move the file away: a directory is expected there"},
    {ELOOP, "check for an unexpected symbolic link"},
    {EBUSY, "unmount what is mounted there, or stop what uses it"},
};

}  // namespace

void file_fault(std::string_view doing, const std::filesystem::path& path, int code) {
  if (code == kOtherWriter)
    throw Error(fmt::format("cannot {} {}: another process is writing it", doing, path.string()),
                "wait until that has finished, or choose another name");
  std::string remedy;
  for (const auto& row : kRemedies)
    if (row.code == code) remedy = row.text;
  throw Error(fmt::format("cannot {} {}: {}", doing, path.string(), std::strerror(code)), remedy);
}

}  // namespace kcluster
