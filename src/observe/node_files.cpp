#include "observe/node_files.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubelet_flag.h"
#include "kube/static_pod_manifests.h"

namespace kcluster {
namespace {

using PlaceKind = FilePlace::Kind;

std::vector<FilePlace> places_named_for_kubelet(const Files& files) {
  std::vector<FilePlace> places;
  const auto add = [&](const Path& path, PlaceKind kind) {
    if (path.is_absolute()) places.push_back({path.lexically_normal(), components::kubelet, kind});
  };
  for (const auto& path : kubelet_unit_files(files)) add(path, PlaceKind::unit);
  for (const auto& [path, text] : kubelet_flag_files(files)) add(path, PlaceKind::settings);
  add(kubelet_config_file(files), PlaceKind::settings);
  add(Path(kubelet_flag(files, "--config-dir").value) / "*", PlaceKind::settings);
  const Path providers = kubelet_flag(files, "--image-credential-provider-config").value;
  add(providers, PlaceKind::credentials);
  add(providers / "*", PlaceKind::credentials);
  return places;
}

/// Each directory of a `config_path` is laid out as /etc/containerd/certs.d is.
void add_hosts_directories(const Files& files, std::vector<FilePlace>& places) {
  constexpr auto kAtEachUse = FilePlace::Read::at_each_use;
  const auto text = attempt([&] { return files.read("/etc/containerd/config.toml").value_or(""); });
  for (const auto& line : split(text.value.value_or(""), '\n')) {
    const auto key = line.find("config_path");
    if (key == std::string::npos || trim(line).starts_with('#')) continue;
    const auto quoted = split(replace_text(line.substr(key), "'", "\""), '"');
    for (const auto& word : split(quoted.size() > 2 ? quoted[1] : "", ':')) {
      const Path directory = Path(word).lexically_normal();
      if (!directory.is_absolute() || !directory.has_relative_path()) continue;
      places.push_back(
          {directory / "*/hosts.toml", components::containerd, PlaceKind::registries, kAtEachUse});
      places.push_back(
          {directory / "", components::containerd, PlaceKind::credentials, kAtEachUse});
    }
  }
}

std::vector<Path> entries_like(const Path& pattern, const Files& files) {
  const FilePlace name{pattern.filename(), ""};
  const auto listed = attempt([&] { return files.list(pattern.parent_path()); });
  std::vector<Path> found;
  for (const auto& each : listed.value.value_or(std::nullopt).value_or(std::vector<std::string>()))
    if (name.matches(each)) found.push_back(pattern.parent_path() / each);
  return found;
}

}  // namespace

// What the node names comes after the usual places, but outweighs those that are only related.
std::vector<FilePlace> file_places(const Files& files) {
  std::vector<FilePlace> places(usual_places().begin(), usual_places().end());
  std::ranges::move(places_named_for_kubelet(files), std::back_inserter(places));
  add_hosts_directories(files, places);
  for (const auto& path : static_pod_manifests(files))
    places.push_back({path, components::kubelet, PlaceKind::related, FilePlace::Read::at_each_use});
  std::ranges::stable_partition(places, [](auto& each) { return each.kind != PlaceKind::related; });
  return places;
}

std::vector<std::string> paths_in_place(const FilePlace& place, const Files& files) {
  std::vector<Path> paths{Path()};
  for (const auto& part : Path(place.pattern)) {
    if (part.empty()) continue;  // the final "/" of a tree
    std::vector<Path> next;
    for (const auto& parent : paths)
      if (part.native().find('*') == std::string::npos)
        next.push_back(parent / part);
      else
        std::ranges::move(entries_like(parent / part, files), std::back_inserter(next));
    paths = std::move(next);
  }
  std::erase_if(paths, [&](const Path& each) {
    return attempt([&] { return files.look(each).has_value(); }).value != true;
  });
  return {paths.begin(), paths.end()};
}

std::map<std::string, FilePlace> files_without_credentials(const Files& files) {
  const auto places = file_places(files);
  std::map<std::string, FilePlace> found;
  for (const auto& place : places) {
    if (place.kind == PlaceKind::credentials) continue;
    for (const auto& path : paths_in_place(place, files)) {
      const auto first = std::ranges::find_if(places, [&](auto& any) { return any.matches(path); });
      if (first != places.end() && &*first == &place) found.emplace(path, place);
    }
  }
  return found;
}

bool reads_at_start(const std::string& component, const std::string& path,
                    std::span<const FilePlace> places) {
  const auto first = std::ranges::find_if(places, [&](const FilePlace& each) {
    return each.component == component && each.matches(path);
  });
  return first != places.end() && first->read == FilePlace::Read::at_start;
}

}  // namespace kcluster
