#include "pki/age_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "base/error.h"
#include "base/text.h"

namespace kcluster::age {
namespace {

/// The BCH code of Bech32 (BIP 173), over values of five bits.
class Bech32Checksum {
 public:
  explicit Bech32Checksum(std::string_view prefix) {
    for (const char c : prefix) add(static_cast<unsigned char>(c) >> 5);
    add(0);
    for (const char c : prefix) add(static_cast<unsigned char>(c) & 31);
  }

  void add(std::uint32_t value) {
    constexpr std::uint32_t kGenerator[] = {0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd,
                                            0x2a1462b3};
    auto overflow = sum_ >> 25;
    sum_ = (sum_ & 0x1ffffff) << 5 ^ value;
    for (const auto term : kGenerator) {
      if (overflow & 1) sum_ ^= term;
      overflow >>= 1;
    }
  }

  bool is_valid() const { return sum_ == 1; }

 private:
  std::uint32_t sum_ = 1;
};

/// Empty unless the line is a key of 32 bytes with that prefix.
Secret decode_key(std::string_view line, const std::string& prefix) {
  constexpr std::string_view kAlphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
  constexpr std::size_t kKeyBytes = 32, kCharacters = 58;  // the last six are the checksum
  const Secret text(lower(line));
  if (!text.reveal().starts_with(prefix + "1") || text.size() != prefix.size() + 1 + kCharacters)
    return {};
  Bech32Checksum checksum(prefix);
  std::string key;
  key.reserve(kKeyBytes);
  std::size_t bits = 0, held = 0;
  for (const char c : std::string_view(text.reveal()).substr(prefix.size() + 1)) {
    const auto value = kAlphabet.find(c);
    if (value == kAlphabet.npos) return {};
    checksum.add(static_cast<std::uint32_t>(value));
    bits = bits << 5 | value;
    held += 5;
    if (held < 8 || key.size() == kKeyBytes) continue;
    held -= 8;
    key += static_cast<char>(bits >> held & 0xff);
  }
  return checksum.is_valid() ? Secret(std::move(key)) : Secret();
}

/// Views, so that no copy of a private key is left behind.
/// Any file can be a key of random bytes, but a large one is no list of age's keys.
std::vector<std::string_view> trimmed_lines(std::string_view text) {
  constexpr std::size_t kLargestList = 1 << 20;
  if (text.size() > kLargestList) return {};
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    lines.push_back(trim(line));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return lines;
}

}  // namespace

bool has_recipients(std::string_view text) {
  return std::ranges::any_of(trimmed_lines(text),
                             [](auto line) { return line.starts_with("age1"); });
}

std::vector<std::string> parse_recipients(std::string_view text, const std::string& where) {
  std::vector<std::string> recipients;
  for (int number = 0; const auto line : trimmed_lines(text)) {
    ++number;
    if (line.empty() || line.starts_with('#')) continue;
    if (line.starts_with("age1pq1"))
      throw Error(fmt::format("line {} of {} is a post-quantum age recipient, which kcluster "
                              "cannot use",
                              number, where),
                  "use a key that `age-keygen` has made without -pq", Exit::usage);
    recipients.push_back(decode_key(line, "age").reveal());
    if (recipients.back().empty())
      throw Error(fmt::format("line {} of {} is not an age recipient", number, where),
                  "copy it again from `age-keygen -y KEY`; ssh keys and plugins are not supported",
                  Exit::usage);
  }
  return recipients;
}

std::vector<Secret> parse_identities(const Secret& text) {
  std::vector<Secret> identities;
  for (const auto line : trimmed_lines(text.reveal()))
    if (auto key = decode_key(line, "age-secret-key-"); !key.empty())
      identities.push_back(std::move(key));
  return identities;
}

}  // namespace kcluster::age
