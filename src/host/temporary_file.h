#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string_view>

#include "host/files.h"
#include "host/files_above.h"
#include "host/stream.h"

namespace kcluster {

/// A file without a name, for data that hold Secrets and must not outlive a crash. Copies share it.
class TemporaryFile : public NewFile {
 public:
  explicit TemporaryFile(const Path& directory);

  std::uint64_t size() const override;
  void read(std::uint64_t offset, std::span<char> into) const override;
  bool is_shareable() const override { return true; }

  /// Throws Error rather than leave less than 1 GiB free: etcd may use the same disk.
  void append(std::string_view bytes) override;
  void patch(std::uint64_t offset, std::string_view bytes) override;
  void reserve(std::uint64_t size) override;
  void sync() override {}
  void keep() override {}

 private:
  struct Open;
  std::shared_ptr<Open> open_;
};

/// Files in which create() gives a TemporaryFile, which open() then finds under its path. It serves
/// code that writes a file which only has to last until it is sent elsewhere.
class StagedFiles : public FilesAbove {
 public:
  using FilesAbove::FilesAbove;

  std::unique_ptr<FileBytes> open(const Path& path) const override;
  std::unique_ptr<NewFile> create(const Path& path, Mode mode) override;

  bool write(const Path& path, std::string_view bytes, Mode mode) override {
    return below_.write(path, bytes, mode);
  }
  void make_dir(const Path& path, unsigned mode) override { below_.make_dir(path, mode); }
  void own(const Path& path, unsigned uid, unsigned gid) override { below_.own(path, uid, gid); }
  void link(const Path& target, const Path& path) override { below_.link(target, path); }
  void move(const Path& from, const Path& to) override { below_.move(from, to); }
  void remove(const Path& path) override { below_.remove(path); }
  void remove_tree(const Path& path) override { below_.remove_tree(path); }
  bool remove_left(const Path& path) override { return below_.remove_left(path); }

 private:
  std::map<Path, TemporaryFile> staged_;
};

}  // namespace kcluster
