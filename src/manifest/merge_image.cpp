#include "manifest/merge_image.h"

#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"

namespace kcluster {
namespace {

struct Image {
  std::string repository, tag;
};

/// A digest belongs to one version; it goes with the tag.
Image image_of(const std::string& text) { return {image_repository(text), image_tag(text)}; }

/// Kubernetes' registry has etcd as 3.6.8-0 and CoreDNS as v1.14.2. The projects' own have v3.6.8
/// and 1.14.2, and a mirror has the tags of the one that it copies.
std::string in_form_of(const std::string& model, std::string tag) {
  if (!Version::parse(model) || !Version::parse(tag)) return tag;
  if (model.starts_with('v') == tag.starts_with('v')) return tag;
  if (tag.starts_with('v')) return tag.substr(1);
  return "v" + tag.substr(0, tag.find('-'));
}

/// Why the live tag is not replaced; "": it is.
std::string why_tag_stays(const std::string& component, const std::string& live,
                          const std::string& next, const ImageChoices& choices) {
  const auto running = Version::parse(live), target = Version::parse(next);
  if (!running && !live.empty() && live != next && component == "coredns")
    return "its tag is not a version";
  if (!running || !target || *running <= *target) return {};
  if (component == "etcd") return "an older etcd may not read its data";
  return choices.is_downgrade && component != "coredns" ? "" : "it is newer than the target's";
}

/// Why the live repository is replaced; "": it stays.
std::string why_repository_goes(const std::string& live, const std::string& plain,
                                const ImageChoices& choices) {
  if (live.starts_with("k8s.gcr.io/")) return "that registry gets no new images";
  if (choices.applies_configuration && live == plain)
    return "the configuration sets it, the manifest has the default";
  return choices.reset ? "--reset-manual-changes" : "";
}

}  // namespace

MergedImage merge_image(const std::string& component, const ImageVersions& images,
                        const ImageChoices& choices) {
  const auto live = image_of(images.live);
  auto next = image_of(images.next);
  ManualChange change{component,   ManualChange::Kind::image, "image", images.next,
                      images.live, ChangeRule::moves};
  const bool is_chosen = live.repository != next.repository && !live.repository.empty();
  if (is_chosen) {
    change.why = why_repository_goes(live.repository, image_of(images.plain).repository, choices);
    change.kept = change.why.empty();
    if (change.kept) next = {live.repository, in_form_of(live.tag, next.tag)};
  }
  const auto tag_stays = why_tag_stays(component, live.tag, next.tag, choices);
  if (!tag_stays.empty()) {
    next.tag = live.tag;
    change.kept = true;
    change.why = tag_stays;
    change.is_conflict = component != "etcd";  // etcd's patch step leaves it ahead
    if (component == "etcd") change.rule = ChangeRule::data;
  }
  const bool is_same = next.repository == live.repository && next.tag == live.tag;
  MergedImage merged{is_same ? images.live : next.repository + ":" + next.tag, std::nullopt};
  if (is_chosen || !tag_stays.empty()) merged.change = std::move(change);
  return merged;
}

}  // namespace kcluster
