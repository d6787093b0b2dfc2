#include "observe/tracked_files.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/changed_file.h"
#include "observe/node_files.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLargestTracked = 256 << 10;
constexpr const char* kLeftOut = " (left out)";
constexpr std::string_view kCredentialKeys[] = {
    "client-certificate-data:", "client-key-data:", "token:", "password:"};

bool is_tracked(const FilePlace& place) {
  return place.kind != FilePlace::Kind::related && place.kind != FilePlace::Kind::credentials;
}

std::string_view credential_key(const std::string& line) {
  const auto* key = std::ranges::find_if(
      kCredentialKeys, [&](std::string_view each) { return trim(line).starts_with(each); });
  return key == std::end(kCredentialKeys) ? std::string_view() : *key;
}

/// nullopt: it is not laid out as kubeadm and kubectl write it, so a credential could remain.
std::optional<std::string> without_credentials(const std::string& kubeconfig) {
  constexpr std::size_t kLongestSetting = 200;
  auto lines = split(kubeconfig, '\n');
  for (auto& line : lines)
    if (const auto key = credential_key(line); !key.empty())
      line = line.substr(0, line.find(key) + key.size()) + kLeftOut;
    else if (line.find("token\"") != line.npos || line.find("token:") != line.npos ||
             (line.size() > kLongestSetting &&
              !trim(line).starts_with("certificate-authority-data:")))
      return std::nullopt;
  return join(lines, "\n");
}

}  // namespace

std::set<std::string> tracked_patterns() {
  std::set<std::string> patterns;
  for (const auto& place : usual_places())
    if (is_tracked(place)) patterns.insert(place.pattern);
  return patterns;
}

bool is_tracked_path(const std::string& path) {
  const auto* place = find_usual_place(path);
  return place != nullptr && is_tracked(*place);
}

bool is_tracked_kubeconfig(const std::string& path) {
  const auto* place = find_usual_place(path);
  return place != nullptr && place->kind == FilePlace::Kind::kubeconfig;
}

std::string only_server_in(const std::string& kubeconfig) {
  constexpr std::string_view kKey = "server:";
  std::vector<std::string> servers;
  for (const auto& line : split(kubeconfig, '\n'))
    if (trim(line).starts_with(kKey)) servers.emplace_back(trim(trim(line).substr(kKey.size())));
  return servers.size() == 1 ? servers.front() : "";
}

std::optional<TrackedFile> read_tracked_file(const std::string& path, const std::string& reader,
                                             const Files& files) {
  const auto read = attempt([&]() -> std::optional<TrackedFile> {
    const auto stat = files.look(files.resolved(path));
    if (!stat || stat->kind != Stat::Kind::file || stat->size > kLargestTracked)
      return std::nullopt;
    auto text = files.read(path);
    if (text && is_tracked_kubeconfig(path)) text = without_credentials(*text);
    if (!text) return std::nullopt;
    return TrackedFile{reader, *text, stat->mode, stat->modified};
  });
  return read.value.value_or(std::nullopt);
}

TrackedFiles tracked_files(const Files& files) {
  TrackedFiles all;
  for (const auto& [path, place] : files_without_credentials(files)) {
    const std::string reader = place.is_of_runtime() ? readers::runtime : place.component;
    auto file = is_tracked(place) ? read_tracked_file(path, reader, files) : std::nullopt;
    if (!file) continue;
    file->pattern = place.pattern;
    all.emplace(path, *std::move(file));
  }
  return all;
}

std::optional<std::string> with_credentials(const std::string& text, const std::string& present) {
  const auto own = split(present, '\n');
  auto lines = split(text, '\n');
  auto next = own.begin();
  for (auto& line : lines) {
    const auto key = credential_key(line);
    if (key.empty() || !line.ends_with(kLeftOut)) continue;
    next = std::find_if(next, own.end(), [&](auto& each) { return credential_key(each) == key; });
    if (next == own.end()) return std::nullopt;
    line = line.substr(0, line.find(key)) + next->substr(next->find(key));
    ++next;
  }
  return join(lines, "\n");
}

}  // namespace kcluster
