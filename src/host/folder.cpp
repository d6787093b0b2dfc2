#include "host/folder.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <memory>

#include "host/fault.h"

namespace kcluster {
namespace {

std::string temp_name(const std::string& name) { return "." + name + ".kcluster"; }

void unlink_stale(int folder, const std::string& name) {
  if (::unlinkat(folder, name.c_str(), 0) == -1 && errno != ENOENT) fail_with(errno);
}

// the temp file's last step; a failure leaves the folder as it was
void put_in_place(int folder, const std::string& temp, const std::string& name) {
  checked(::renameat(folder, temp.c_str(), folder, name.c_str()));
  checked(::fsync(folder));
}

bool is_file_at(int file, int folder, const std::string& name) {
  struct stat held {};
  struct stat there {};
  return ::fstat(file, &held) == 0 &&
         ::fstatat(folder, name.c_str(), &there, AT_SYMLINK_NOFOLLOW) == 0 &&
         held.st_ino == there.st_ino && held.st_dev == there.st_dev;
}

/// False: its writer is still at work. One that this user cannot open is removed, and its writer
/// then fails in keep_temp().
bool remove_abandoned(int folder, const std::string& temp) {
  const Fd old(::openat(folder, temp.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!old && errno == ENOENT) return true;
  if (old && !take_temp(old.get())) return false;
  if (!old || is_file_at(old.get(), folder, temp)) unlink_stale(folder, temp);
  return true;
}

/// Empty: another writer has it.
Fd try_open_temp(int folder, const std::string& temp) {
  for (;;) {
    const int flags = O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC;
    Fd file(::openat(folder, temp.c_str(), flags, 0600));
    if (file && take_temp(file.get()) && is_file_at(file.get(), folder, temp)) return file;
    if (!file && errno != EEXIST) fail_with(errno);
    if (!remove_abandoned(folder, temp)) return {};
  }
}

// glibc before 2.41 has no openat2; the kernel stops at a mount of the same file system, too
Fd enter(int folder, const std::string& name, dev_t device) {
  open_how how{};
  how.flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  how.resolve = RESOLVE_NO_XDEV;
  Fd inner(static_cast<int>(
      checked(static_cast<int>(::syscall(SYS_openat2, folder, name.c_str(), &how, sizeof how)))));
  struct stat seen {};
  checked(::fstat(inner.get(), &seen));
  if (seen.st_dev != device) fail_with(EXDEV);
  return inner;
}

enum class Walk { check, remove };

void walk(int folder, const std::string& name, dev_t device, Walk kind) {
  const auto seen = stat_in(folder, name);
  if (!seen) return;
  const bool is_folder = S_ISDIR(seen->st_mode);
  if (is_folder) {
    const Fd inner = enter(folder, name, device);
    for (const auto& child : names_in(inner.get())) walk(inner.get(), child, device, kind);
  }
  if (kind == Walk::remove) checked(::unlinkat(folder, name.c_str(), is_folder ? AT_REMOVEDIR : 0));
}

}  // namespace

std::vector<std::string> names_in(int folder) {
  Fd own(checked(::openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)));
  const std::unique_ptr<DIR, int (*)(DIR*)> stream(::fdopendir(own.get()), ::closedir);
  if (!stream) fail_with(errno);
  own.release();
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* entry = ::readdir(stream.get())) names.emplace_back(entry->d_name);
  if (errno) fail_with(errno);
  std::erase_if(names, [](const std::string& name) { return name == "." || name == ".."; });
  std::sort(names.begin(), names.end());
  return names;
}

std::optional<struct stat> stat_in(int folder, const std::string& name) {
  struct stat seen {};
  if (::fstatat(folder, name.c_str(), &seen, AT_SYMLINK_NOFOLLOW) == 0) return seen;
  if (errno != ENOENT) fail_with(errno);
  return std::nullopt;
}

/// Another writer of a whole file is done in a moment.
void replace_file(int folder, const std::string& name, std::string_view bytes, unsigned mode) {
  constexpr std::chrono::seconds kPatience{3};
  const Fd file = open_temp(folder, name, mode, kPatience);
  try {
    write_all(file.get(), bytes);
    checked(::fsync(file.get()));
    keep_temp(file.get(), folder, name);
  } catch (const std::system_error&) {
    drop_temp(file.get(), folder, name);
    throw;
  }
}

void replace_link(int folder, const std::string& name, const Path& target) {
  const auto temp = temp_name(name);
  if (!remove_abandoned(folder, temp)) fail_with(kOtherWriter);
  checked(::symlinkat(target.c_str(), folder, temp.c_str()));
  try {
    put_in_place(folder, temp, name);
  } catch (const std::system_error&) {
    ::unlinkat(folder, temp.c_str(), 0);
    throw;
  }
}

Fd open_temp(int folder, const std::string& name, unsigned mode,
             std::chrono::milliseconds patience) {
  constexpr std::chrono::milliseconds kPause{10};
  Fd file = try_open_temp(folder, temp_name(name));
  for (; !file; file = try_open_temp(folder, temp_name(name))) {
    if ((patience -= kPause).count() < 0) fail_with(kOtherWriter);
    ::poll(nullptr, 0, kPause.count());
  }
  if (::fchmod(file.get(), mode) == 0) return file;
  const int code = errno;
  drop_temp(file.get(), folder, name);
  fail_with(code);
}

Fd reopen_temp(int folder, const std::string& name, unsigned mode) {
  const int flags = O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC;
  Fd file(checked(::openat(folder, temp_name(name).c_str(), flags, mode)));
  if (!take_temp(file.get())) fail_with(kOtherWriter);
  return file;
}

// Some network file systems have no locks.
bool take_temp(int file) { return ::flock(file, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK; }

void keep_temp(int file, int folder, const std::string& name) {
  if (!is_file_at(file, folder, temp_name(name))) fail_with(kOtherWriter);
  put_in_place(folder, temp_name(name), name);
}

void drop_temp(int file, int folder, const std::string& name) {
  if (is_file_at(file, folder, temp_name(name))) ::unlinkat(folder, temp_name(name).c_str(), 0);
}

void remove_below(int folder, const std::string& name) {
  const auto top = stat_in(folder, name);
  struct stat here {};
  checked(::fstat(folder, &here));
  if (!top) return;
  walk(folder, name, here.st_dev, Walk::check);
  walk(folder, name, here.st_dev, Walk::remove);
  checked(::fsync(folder));
}

}  // namespace kcluster
