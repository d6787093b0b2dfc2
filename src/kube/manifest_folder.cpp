#include "kube/manifest_folder.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/attempt.h"
#include "base/error.h"
#include "base/file_names.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr const char* kAway = "/root/";

bool is_component(std::string_view name) {
  return std::find(std::begin(kControlPlanePods), std::end(kControlPlanePods), name) !=
         std::end(kControlPlanePods);
}

bool is_own_file(const std::string& name) {
  return name.ends_with(".yaml") && is_component(std::string_view(name).substr(0, name.size() - 5));
}

/// What the kubelet takes a file for.
struct Found {
  std::string name;   ///< of the file
  std::string pod;    ///< "namespace/name", of a component its name alone
  std::string fault;  ///< why it is no pod
};

/// A component by its pod's name, or by kubeadm's labels: a copy with another name runs beside it.
std::string pod_in(const Json& pod) {
  auto name = string_in(pod, "/metadata/name");
  if (is_component(name)) return name;
  auto component = string_in(pod, "/metadata/labels/component");
  if (is_component(component) && string_in(pod, "/metadata/labels/tier") == "control-plane")
    return component;
  const auto space = string_in(pod, "/metadata/namespace");
  return (space.empty() ? "default" : space) + "/" + name;
}

Found look_at(const Path& path, const Files& files) {
  Found found{path.filename(), "", ""};
  const auto read = attempt([&] { return read_static_pod(files, path); });
  if (!read) {
    found.fault = read.why;
    return found;
  }
  const auto& pod = *read;
  if (string_in(pod, "/kind") != "Pod" || string_in(pod, "/apiVersion") != "v1")
    found.fault =
        trim(files.read(path).value_or("")).empty() ? "it is empty" : "it contains no v1 Pod";
  else if (string_in(pod, "/metadata/name").empty())
    found.fault = "its pod has no name";
  else
    found.pod = pod_in(pod);
  return found;
}

/// Of the files of one pod, the one that is meant to be there.
std::string original_of(const std::string& pod, const std::vector<Found>& all) {
  if (is_component(pod)) return pod + ".yaml";
  std::string first;
  for (const auto& each : all) {
    if (each.pod != pod) continue;
    if (has_manifest_extension(each.name)) return each.name;
    if (first.empty()) first = each.name;
  }
  return first;
}

void add_strays(const Path& place, const Files& files, std::vector<StrayManifest>& strays) {
  Path directory;
  std::vector<Found> all;
  for (const auto& path : manifests_in(files, place)) {
    directory = path.parent_path();
    if (!is_own_file(path.filename())) all.push_back(look_at(path, files));
  }
  std::map<std::string, bool> taken;  // a pod whose own manifest is missing has one file that runs
  for (const auto& each : all) {
    const auto path = directory / each.name;
    if (!each.fault.empty()) {
      strays.push_back({path, StrayManifest::Kind::no_pod, "", "", false, each.fault});
      continue;
    }
    const auto original = directory / original_of(each.pod, all);
    if (original == path) continue;
    const bool alone = !files.look(original) && !taken[each.pod];
    taken[each.pod] = true;
    strays.push_back({path, StrayManifest::Kind::copy, each.pod, original, alone, ""});
  }
}

}  // namespace

std::string StrayManifest::what() const {
  if (kind == Kind::no_pod) return fmt::format("{} is not a static pod manifest: {}", path, fault);
  if (alone)
    return fmt::format("the kubelet runs {} from {}, whatever the file's extension", pod, path);
  return fmt::format(
      "{} is a duplicate manifest of {}: the kubelet runs every file in this directory whose name "
      "does not start with a dot, so it runs this one as well as or instead of {}",
      path, pod, original);
}

std::string StrayManifest::move_away() const {
  return fmt::format("mv {} {}", shell_word(path), kAway);
}

std::string StrayManifest::remedy() const {
  return alone ? fmt::format("mv {} {}", shell_word(path), original) : move_away();
}

std::vector<StrayManifest> stray_manifests(const Files& files) {
  std::vector<StrayManifest> strays;
  add_strays(paths::manifests, files, strays);  // the kubelet reads it after init and join
  const auto own = static_pod_path(files);
  if (files.resolved(own) / "" != files.resolved(paths::manifests) / "")
    add_strays(own, files, strays);
  return strays;
}

void refuse_copied_manifests(const Files& files) {
  for (const auto& stray : stray_manifests(files))
    if (stray.kind == StrayManifest::Kind::copy)
      throw Error(stray.what(), stray.remedy(), Exit::preflight);
}

}  // namespace kcluster
