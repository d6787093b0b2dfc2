#include "host/temporary_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "base/error.h"
#include "host/fault.h"
#include "host/fd.h"
#include "host/real_stream.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLeftFree = 1 << 30, kBetweenChecks = 16 << 20;  // bytes

}  // namespace

struct TemporaryFile::Open {
  Path directory;
  Fd file;
  std::uint64_t size = 0, next_check = 0;
};

TemporaryFile::TemporaryFile(const Path& directory) : open_(std::make_shared<Open>()) {
  open_->directory = directory;
  naming("create a temporary file in", directory, [&] {
    std::string name = directory / "kcluster-XXXXXX";
    open_->file = Fd(checked(::mkostemp(name.data(), O_CLOEXEC)));
    checked(::unlink(name.c_str()));
  });
}

std::uint64_t TemporaryFile::size() const { return open_->size; }

void TemporaryFile::read(std::uint64_t offset, std::span<char> into) const {
  naming("read a temporary file in", open_->directory,
         [&] { read_at(open_->file.get(), offset, into); });
}

void TemporaryFile::append(std::string_view bytes) {
  if (open_->size >= open_->next_check) {
    if (std::filesystem::space(open_->directory).available < kLeftFree)
      throw Error(
          "not enough space for a temporary copy of the backup in " + open_->directory.string(),
          "set TMPDIR to a directory with more free space");
    open_->next_check = open_->size + kBetweenChecks;
  }
  patch(open_->size, bytes);
}

void TemporaryFile::patch(std::uint64_t offset, std::string_view bytes) {
  naming("write a temporary file in", open_->directory,
         [&] { write_at(open_->file.get(), offset, bytes); });
  open_->size = std::max<std::uint64_t>(open_->size, offset + bytes.size());
}

void TemporaryFile::reserve(std::uint64_t size) {
  if (size > open_->size) patch(size - 1, std::string(1, '\0'));
}

std::unique_ptr<FileBytes> StagedFiles::open(const Path& path) const {
  if (!staged_.contains(path)) return below_.open(path);
  return std::make_unique<TemporaryFile>(staged_.at(path));
}

std::unique_ptr<NewFile> StagedFiles::create(const Path& path, Mode) {
  staged_.erase(path);
  return std::make_unique<TemporaryFile>(
      staged_.try_emplace(path, path.parent_path()).first->second);
}

}  // namespace kcluster
