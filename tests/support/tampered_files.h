#pragma once
#include <atomic>
#include <memory>
#include <string>

#include "base/text.h"
#include "host/temporary_file.h"

namespace kcluster {

/// Files of which one is overwritten in place while it is open: from a certain read on, it has `to`
/// wherever it had `from`, which must be as long.
class TamperedFiles : public StagedFiles {
 public:
  struct Change {
    Path path;
    std::string from, to;
    unsigned after_reads = ~0U;
  };

  TamperedFiles(Files& below, Change change) : StagedFiles(below), change_(std::move(change)) {}

  std::unique_ptr<FileBytes> open(const Path& path) const override {
    if (path != change_.path) return below_.open(path);
    return std::make_unique<Bytes>(below_.read(path).value(), *this);
  }
  std::unique_ptr<NewFile> create(const Path& path, Mode mode) override {
    return below_.create(path, mode);
  }

  mutable std::atomic<unsigned> reads = 0;

 private:
  class Bytes : public FileBytes {
   public:
    Bytes(std::string text, const TamperedFiles& files)
        : before_(std::move(text)),
          after_(replace_text(before_, files.change_.from, files.change_.to)),
          files_(files) {}

    std::uint64_t size() const override { return before_.size(); }
    void read(std::uint64_t offset, std::span<char> into) const override {
      const auto& text = files_.reads++ < files_.change_.after_reads ? before_ : after_;
      text.copy(into.data(), into.size(), offset);
    }

   private:
    std::string before_, after_;
    const TamperedFiles& files_;
  };

  Change change_;
};

}  // namespace kcluster
