#include "archive/unpack.h"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "base/error.h"
#include "base/text.h"
#include "host/files.h"
#include "host/mounts.h"

namespace kcluster {
namespace {

constexpr std::size_t kHead = 1 << 10, kPiece = 1 << 20;

class Reader {
 public:
  Reader(const FileBytes& bytes, std::string path) : bytes_(bytes), path_(std::move(path)) {}
  ::archive* raw() const { return raw_.get(); }

  void for_each(const std::function<void(archive_entry* entry, const std::string& name)>& visit) {
    checked(archive_read_open(raw(), this, nullptr, feed, nullptr));
    archive_entry* entry = nullptr;
    for (int state = 0; (state = archive_read_next_header(raw(), &entry)) != ARCHIVE_EOF;) {
      if (state != ARCHIVE_WARN) checked(state);  // of a name in another encoding
      const char* name = archive_entry_pathname(entry);
      visit(entry, name ? name : "");
    }
  }

  void extract(const Wants& wants, const TakeBytes& take) {
    for_each([&](archive_entry* entry, const std::string& name) {
      if (archive_entry_filetype(entry) != AE_IFREG) return;
      auto piece = read(kHead);
      if (!wants(name, piece)) return;
      require_small(archive_entry_size(entry));  // a sparse file takes no room in a tar
      // The pieces grow, because a large buffer would be most of the work for a small file.
      for (std::int64_t size = 0; !piece.empty();
           piece = read(std::min(2 * piece.size(), kPiece))) {
        require_small(size += std::ssize(piece));
        take(piece);
      }
    });
  }

  /// Of the present file. Returns fewer bytes only at its end.
  std::string read(std::size_t most) {
    std::string piece(most, '\0');
    piece.resize(checked(archive_read_data(raw(), piece.data(), most)));
    return piece;
  }

 private:
  void require_small(std::int64_t size) const {
    if (static_cast<std::uint64_t>(size) > kLargestUnpacked)
      throw Error(fmt::format("{} unpacks to more than {} GiB", path_, kLargestUnpacked >> 30),
                  "use another backup");
  }

  static la_ssize_t feed(::archive*, void* user, const void** piece) {
    auto& self = *static_cast<Reader*>(user);
    try {
      self.input_.resize(std::min<std::uint64_t>(kPiece, self.bytes_.size() - self.offset_));
      self.bytes_.read(self.offset_, self.input_);
    } catch (...) {
      self.thrown_ = std::current_exception();  // not through C
      return ARCHIVE_FATAL;
    }
    self.offset_ += self.input_.size();
    *piece = self.input_.data();
    return std::ssize(self.input_);
  }

  std::size_t checked(la_ssize_t result) const {
    if (thrown_) std::rethrow_exception(thrown_);
    if (result >= 0) return static_cast<std::size_t>(result);
    const char* why = archive_error_string(raw());
    throw Error("cannot unpack " + path_ + ": " + (why ? why : "it is damaged"),
                "copy it again, or use another backup");
  }

  const FileBytes& bytes_;
  std::string path_, input_;
  std::uint64_t offset_ = 0;
  std::exception_ptr thrown_;
  std::unique_ptr<::archive, int (*)(::archive*)> raw_{archive_read_new(), archive_read_free};
};

}  // namespace

void gunzip(const FileBytes& bytes, const std::string& path, const TakeBytes& take) {
  Reader reader(bytes, path);
  archive_read_support_filter_gzip(reader.raw());
  archive_read_support_format_raw(reader.raw());
  reader.extract([](const std::string&, std::string_view) { return true; }, take);
}

std::string gunzip_head(const FileBytes& bytes, const std::string& path, std::size_t size) {
  Reader reader(bytes, path);
  archive_read_support_filter_gzip(reader.raw());
  archive_read_support_format_raw(reader.raw());
  std::string head;
  reader.for_each([&](archive_entry*, const std::string&) { head = reader.read(size); });
  return head;
}

std::string gzipped(std::string_view bytes) {
  std::string packed;
  const auto take = [](::archive*, void* to, const void* piece, std::size_t size) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(piece), size);
    return static_cast<la_ssize_t>(size);
  };
  const std::unique_ptr<::archive, int (*)(::archive*)> out{archive_write_new(),
                                                            archive_write_free};
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry{archive_entry_new(),
                                                                       archive_entry_free};
  archive_entry_set_filetype(entry.get(), AE_IFREG);
  const bool is_written =
      archive_write_add_filter_gzip(out.get()) == ARCHIVE_OK &&
      archive_write_set_format_raw(out.get()) == ARCHIVE_OK &&
      archive_write_set_bytes_per_block(out.get(), 0) == ARCHIVE_OK &&
      archive_write_open(out.get(), &packed, nullptr, take, nullptr) == ARCHIVE_OK &&
      archive_write_header(out.get(), entry.get()) == ARCHIVE_OK &&
      archive_write_data(out.get(), bytes.data(), bytes.size()) == std::ssize(bytes) &&
      archive_write_close(out.get()) == ARCHIVE_OK;
  if (!is_written) throw Error("cannot compress with gzip");
  return packed;
}

void untar(const FileBytes& bytes, const std::string& path, const Wants& wants,
           const TakeBytes& take) {
  Reader reader(bytes, path);
  archive_read_support_format_tar(reader.raw());
  reader.extract(wants, take);
}

void require_only_paths(const FileBytes& tar, const std::string& source,
                        const std::vector<std::string>& paths) {
  Reader reader(tar, source);
  archive_read_support_format_tar(reader.raw());
  reader.for_each([&](archive_entry* entry, const std::string& name) {
    const auto path = (Path("/") / name).lexically_normal();
    const auto is_below = [&](const std::string& asked) {
      return lies_in(path, (Path(asked) / "").lexically_normal().parent_path());
    };
    const auto kind = archive_entry_filetype(entry);
    if ((kind == AE_IFREG || kind == AE_IFDIR) && archive_entry_hardlink(entry) == nullptr &&
        std::ranges::count(split(name, '/'), "..") == 0 && std::ranges::any_of(paths, is_below))
      return;
    throw Error(
        fmt::format("{} contains {}, which is not one of the requested files", source, name),
        "check that machine, and copy the files yourself: " + join(paths, ", "));
  });
}

}  // namespace kcluster
