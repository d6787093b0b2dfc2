#include "kubernetes/versions.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "base/text.h"

namespace kcluster {
namespace {

// The tags that `kubeadm config images list` of the newest patch release of that minor prints.
constexpr MinorVersions kMinors[] = {
    // 29: v1.29.15
    {29, "3.5.16-0", "v1.11.1", "3.9", 15},
    // 30: v1.30.14
    {30, "3.5.15-0", "v1.11.3", "3.9", 14},
    // 31: v1.31.14
    {31, "3.5.24-0", "v1.11.3", "3.10", 14},
    // 32: v1.32.13
    {32, "3.5.24-0", "v1.11.3", "3.10", 13},
    // 33: v1.33.13
    {33, "3.5.24-0", "v1.12.0", "3.10", 13},
    // 34: v1.34.12
    {34, "3.6.5-0", "v1.12.1", "3.10.1", 12},
    // 35: v1.35.12
    {35, "3.6.6-0", "v1.13.1", "3.10.1", 12},
    // 36: v1.36.8
    {36, "3.6.8-0", "v1.14.2", "3.10.2", 8},
    // 37: v1.37.3
    {37, "3.7.0-0", "v1.14.6", "3.10.2", 3},
    // 38: v1.38.0-rc.0
    {38, "3.7.3-0", "v1.15.0", "3.10.2", 0},
};
// Later minors are known from their release candidates. They are accepted, but never a default.
constexpr unsigned kNewestRelease = 37;

bool number(std::string_view text, unsigned& out) {
  const auto [end, fault] = std::from_chars(text.data(), text.data() + text.size(), out);
  const bool padded = text.size() > 1 && text.front() == '0';
  return !text.empty() && fault == std::errc{} && end == text.data() + text.size() && !padded;
}

/// What SemVer allows in a pre-release and in build data. Versions end up in image names, paths and
/// commands to paste, and some of them come from other machines.
bool is_suffix(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](unsigned char c) {
    return std::isalnum(c) || c == '-' || c == '.';
  });
}

std::strong_ordering order_part(const std::string& a, const std::string& b) {
  unsigned left = 0, right = 0;
  const bool a_number = number(a, left), b_number = number(b, right);
  if (a_number && b_number) return left <=> right;
  if (a_number != b_number)
    return a_number ? std::strong_ordering::less : std::strong_ordering::greater;
  return a.compare(b) <=> 0;
}

// SemVer 2.0, rule 11: a release is newer than its pre-releases; identifiers compare one by one.
std::strong_ordering order_pre(const std::string& a, const std::string& b) {
  if (a.empty() || b.empty()) return a.empty() <=> b.empty();
  const auto left = split(a, '.'), right = split(b, '.');
  for (std::size_t i = 0; i < left.size() && i < right.size(); ++i)
    if (const auto o = order_part(left[i], right[i]); o != 0) return o;
  return left.size() <=> right.size();
}

}  // namespace

std::optional<Version> Version::parse(std::string_view text) {
  if (!text.empty() && text.front() == 'v') text.remove_prefix(1);
  Version version;
  if (const auto plus = text.find_first_of("+_"); plus != text.npos) {
    version.build = text.substr(plus + 1);
    text = text.substr(0, plus);
    if (!is_suffix(version.build)) return std::nullopt;
  }
  if (const auto dash = text.find('-'); dash != text.npos) {
    version.pre = text.substr(dash + 1);
    text = text.substr(0, dash);
    if (!is_suffix(version.pre)) return std::nullopt;
  }
  const auto parts = split(text, '.');
  if (parts.size() != 3 || !number(parts[0], version.major) || !number(parts[1], version.minor) ||
      !number(parts[2], version.patch))
    return std::nullopt;
  return version;
}

std::string Version::text() const {
  std::string out = "v" + std::to_string(major) + "." + std::to_string(minor) + "." +
                    std::to_string(patch);
  if (!pre.empty()) out += "-" + pre;
  return build.empty() ? out : out + "+" + build;
}

std::strong_ordering Version::operator<=>(const Version& other) const {
  if (const auto o = major <=> other.major; o != 0) return o;
  if (const auto o = minor <=> other.minor; o != 0) return o;
  if (const auto o = patch <=> other.patch; o != 0) return o;
  return order_pre(pre, other.pre);
}

std::span<const MinorVersions> known_minors() { return kMinors; }

Version newest_known_version() {
  return {1, kNewestRelease, find_minor({1, kNewestRelease})->patch};
}

bool is_known_only_as_candidate(const Version& version) {
  return version.minor > kNewestRelease && version.pre.empty() && find_minor(version) != nullptr;
}

const MinorVersions* find_minor(const Version& version) {
  for (const auto& row : kMinors)
    if (version.major == 1 && version.minor == row.minor) return &row;
  return nullptr;
}

std::string suggested_version(std::string_view given) {
  for (const std::string_view prefix : {"stable-", "latest-", "v"})
    if (given.starts_with(prefix)) given.remove_prefix(prefix.size());
  const auto parts = split(given, '.');
  Version named;
  const bool names_minor =
      parts.size() >= 2 && number(parts[0], named.major) && number(parts[1], named.minor);
  const auto* minor = names_minor ? find_minor(named) : nullptr;
  return (minor == nullptr ? newest_known_version() : Version{1, minor->minor, minor->patch}).text();
}

std::optional<std::string> release_in_package(const Version& version) {
  if (version.pre.empty() || version.pre.find_first_not_of("0123456789.") != std::string::npos)
    return std::nullopt;
  return Version{version.major, version.minor, version.patch}.text();
}

}  // namespace kcluster
