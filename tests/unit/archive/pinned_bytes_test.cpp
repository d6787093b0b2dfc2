#include "archive/pinned_bytes.h"

#include <catch2/catch.hpp>
#include <random>

#include "base/attempt.h"

namespace kcluster {
namespace {

class SharedText : public FileBytes {
 public:
  explicit SharedText(const std::string& text) : text_(text) {}
  std::uint64_t size() const override { return text_.size(); }
  void read(std::uint64_t offset, std::span<char> into) const override {
    text_.copy(into.data(), into.size(), offset);
  }

 private:
  const std::string& text_;
};

}  // namespace

TEST_CASE("any part of a pinned file reads as it did before, or not at all") {
  std::mt19937 random(GENERATE(range(0U, 20U)));
  std::string text(1 + random() % 30000, '\0');
  for (auto& each : text) each = static_cast<char>(random());
  const auto original = text;
  const PinnedBytes pinned(std::make_unique<SharedText>(text), "site.tar");
  read_pieces(pinned, 0, text.size(), [](std::string_view) {});
  const auto changed = random() % text.size();
  ++text[changed];
  for (int round = 0; round < 50; ++round) {
    const auto offset = round == 0 ? changed : random() % text.size();
    std::string piece(1 + random() % (text.size() - offset), '?');
    const auto read = attempt([&] { pinned.read(offset, piece); });
    CHECK(piece == (read ? original.substr(offset, piece.size()) : std::string(piece.size(), '?')));
    if (!read) CHECK(read.why == "site.tar has changed since it was checked");
    if (offset > changed + 4096 || offset + piece.size() + 4096 < changed) CHECK(read.why.empty());
  }
}

}  // namespace kcluster
