#include "host/lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/attempt.h"
#include "host/fault.h"
#include "host/fd.h"

namespace kcluster {
namespace {

constexpr unsigned kOwn = 0700, kUsual = 0755;
constexpr unsigned kTries = 9;

/// The lock counts whether or not its file says of whom it is: the disk may be full.
void note(int fd, std::string_view text) {
  attempt([&] {
    checked(::ftruncate(fd, 0));
    write_all(fd, text);
  });
}

class LockedFile : public HeldLock {
 public:
  LockedFile(Fd held, std::string_view text) : fd_(std::move(held)), noted_(!text.empty()) {
    if (noted_) note(fd_.get(), text);
  }
  ~LockedFile() override {
    if (noted_) note(fd_.get(), {});
  }

 private:
  Fd fd_;
  bool noted_;
};

void make_folder(const Path& folder, unsigned mode) {
  if (::mkdir(folder.c_str(), mode) == 0 || errno == EEXIST) return;
  if (errno != ENOENT || !folder.has_relative_path()) file_fault("make", folder, errno);
  make_folder(folder.parent_path(), kUsual);
  if (::mkdir(folder.c_str(), mode) != 0 && errno != EEXIST) file_fault("make", folder, errno);
}

/// A reset removes the file while it holds it: whoever opened it before has the lock of nothing.
bool lies_there(const Fd& fd, const Path& path) {
  struct stat held {
  }, there{};
  return ::fstat(fd.get(), &held) == 0 && ::lstat(path.c_str(), &there) == 0 &&
         held.st_ino == there.st_ino && held.st_dev == there.st_dev;
}

}  // namespace

std::unique_ptr<HeldLock> lock_file(const Path& path, std::string_view note) {
  for (unsigned tries = 0;; ++tries) {
    make_folder(path.parent_path(), kOwn);
    Fd fd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (!fd && errno == ENOENT && tries < kTries) continue;  // its folder went at this very moment
    if (!fd) file_fault("open", path, errno);
    if (::flock(fd.get(), LOCK_EX | LOCK_NB) != 0) {
      if (errno != EWOULDBLOCK) file_fault("lock", path, errno);
      return nullptr;
    }
    if (lies_there(fd, path)) return std::make_unique<LockedFile>(std::move(fd), note);
  }
}

}  // namespace kcluster
