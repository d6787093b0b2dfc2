#include "phases/upgrade/later_changes.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/before_image_file.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "kubernetes/traits.h"
#include "manifest/kubelet_files.h"
#include "manifest/merge.h"
#include "manifest/pod_form.h"
#include "manifest/pod_items.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/pods.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

using Kind = ManualChange::Kind;

/// What is written instead of the file from before the upgrade, and what the user is told.
struct RolledBack {
  std::string text, words;
};

Json mapping_of(const std::string& text) {
  return required(first_mapping(text, "it"), "it is empty");
}

/// Journals of the first release do not record what they wrote, so it is generated again.
std::string written_by_upgrade(const BeforeImage& image, const UpgradePlan& plan) {
  if (!image.written.empty()) return image.written.back();
  auto kubelet = plan.kubelet;
  kubelet.on_node = {};  // that release kept no changes in it
  if (image.path == paths::kubelet_config) return kubelet_files(kubelet).config;
  for (const auto& pod : upgraded_pods(plan))
    if (pod.component == component_of_manifest(image.path)) return pod.text;
  return image.bytes;
}

/// Removals first: a command may have been replaced as a whole.
std::vector<PodItem> changed_items(const std::vector<PodItem>& from,
                                   const std::vector<PodItem>& to) {
  std::vector<PodItem> changed;
  for (const auto& item : from)
    if (item_value(to, item.kind, item.name).is_null())
      changed.push_back({item.kind, item.name, nullptr});
  for (const auto& item : to)
    if (item.value != item_value(from, item.kind, item.name)) changed.push_back(item);
  return changed;
}

/// The image is what a rollback is about, so it always goes back.
RolledBack merge_manifest(const BeforeImage& image, const std::string& upgraded,
                          const std::string& now) {
  const auto component = component_of_manifest(image.path);
  auto pod = pod_form(mapping_of(image.bytes));
  const auto before = pod_items(pod, component);
  std::vector<std::string> kept;
  std::string lost;
  for (const auto& item : changed_items(pod_items(pod_form(mapping_of(upgraded)), component),
                                        pod_items(pod_form(mapping_of(now)), component))) {
    if (item.kind == Kind::image)
      lost = "; its image becomes " + pod_image(pod, component) + " again";
    if (item.kind == Kind::image || item.value == item_value(before, item.kind, item.name))
      continue;
    put_item(pod, component, item);
    kept.push_back(item.kind == Kind::flag ? "--" + item.name : item.name);
  }
  if (kept.empty()) return {image.bytes, "it is rolled back" + lost};
  return {write_yaml(pod_form(pod)), "these later changes stay: " + join(kept, ", ") + lost};
}

RolledBack merge_settings(const BeforeImage& image, const std::string& upgraded,
                          const std::string& now) {
  const ThreeWay settings{mapping_of(upgraded), mapping_of(now), mapping_of(image.bytes)};
  return {write_yaml(apply_difference(settings, OnConflict::take_after).value),
          "the later changes stay"};
}

/// Newer versions grant this certificate its rights by a binding that the rollback removes.
bool needs_old_identity(const Path& path, const UpgradePlan& plan) {
  return path.stem() == "apiserver-kubelet-client" &&
         does(plan.spec.from, Trait::kubelet_client_is_admin) !=
             does(plan.spec.to, Trait::kubelet_client_is_admin);
}

bool is_merged(const Path& path, const Files& files) {
  return !component_of_manifest(path).empty() || path == paths::kubelet_config ||
         path == kubelet_config_file(files);
}

/// nullopt: the file stays as it is now.
std::optional<RolledBack> merge(const BeforeImage& image, const UpgradePlan& plan,
                                const Files& files) {
  if (needs_old_identity(image.path, plan)) return RolledBack{image.bytes, "it is rolled back"};
  const bool manifest = !component_of_manifest(image.path).empty();
  if (!image.stat || !is_merged(image.path, files)) return std::nullopt;
  const auto merged = attempt([&] {
    return (manifest ? merge_manifest : merge_settings)(image, written_by_upgrade(image, plan),
                                                        files.read(image.path).value_or(""));
  });
  return merged.value.value_or(RolledBack{image.bytes, "it cannot be read, so it is rolled back"});
}

/// Without a record of what was written, only the time tells the upgrade's own certificates from
/// later ones: it noted each file just before it replaced it.
bool is_upgrades_own(const BeforeImage& image, const Files& files) {
  if (!image.written.empty() || is_merged(image.path, files)) return false;
  const auto note = files.look(Path(upgrade_folder::files) / note_name(image.path.string()));
  const auto file = files.look(image.path);
  return note && file && file->modified < note->modified + std::chrono::seconds(10);
}

/// An upgrade does not restrict the modes of these files, so a stricter one is the user's.
void keep_stricter_mode(BeforeImage& image, const Files& files) {
  const bool is_public = image.path.extension() == ".crt" || image.path == paths::kubelet_flags ||
                         image.path == kubelet_config_file(files);
  const auto now = files.look(image.path);
  if (is_public && image.stat && now && now->kind == Stat::Kind::file)
    image.stat->mode &= now->mode;
}

bool is_same_pair(const Path& a, const Path& b) {
  const auto is_half = [](const Path& path) {
    return path.extension() == ".crt" || path.extension() == ".key";
  };
  return is_half(a) && is_half(b) && Path(a).replace_extension() == Path(b).replace_extension();
}

}  // namespace

std::string component_of_manifest(const Path& path) {
  return path.parent_path() == Path(paths::manifests) && path.extension() == ".yaml"
             ? path.stem().string()
             : "";
}

std::vector<BeforeImage> with_later_changes(std::vector<BeforeImage> images,
                                            const UpgradePlan& plan, Files& files,
                                            const Tell& sink) {
  const auto folder = Path(paths::upgrade) / "changed" / plan.spec.id;
  std::vector<Path> staying;
  for (auto& image : images) {
    keep_stricter_mode(image, files);
    if (is_upgrades_own(image, files)) continue;
    const auto copies = keep_changed({image}, files, folder);
    if (copies.empty()) continue;
    const auto merged = merge(image, plan, files);
    if (merged)
      image.bytes = merged->text;
    else
      staying.push_back(image.path);
    tell(sink, {Event::Kind::warning, image.path.string(),
                "changed since the upgrade; " + (merged ? merged->words : "it stays as it is") +
                    "; a copy is kept: " + copies.front().string()});
  }
  std::erase_if(images, [&](const BeforeImage& image) {
    return std::ranges::any_of(staying, [&](const Path& path) {
      return path == image.path || is_same_pair(path, image.path);
    });
  });
  return images;
}

}  // namespace kcluster
