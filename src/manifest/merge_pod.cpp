#include "manifest/merge_pod.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/versions.h"
#include "manifest/merge_image.h"
#include "manifest/pod_form.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

using Kind = ManualChange::Kind;
using Rule = ChangeRule;
using Items = std::vector<PodItem>;

constexpr const char* kUnread = "kcluster cannot parse its flags, and some may affect stored data";
constexpr const char* kPlugin =
    "the encryption configuration may need it, as a KMS plugin's socket";

bool is_probe(const PodItem& item) {
  return item.kind == Kind::other &&
         (item.name == "ports" || item.name.find("Probe/") != std::string::npos);
}

std::optional<std::string> text_of(Kind kind, const std::string& name, const Json& value) {
  if (value.is_null()) return std::nullopt;
  return item_text({kind, name, value});
}

class Merge {
 public:
  Merge(std::string component, const PodVersions& pods, const MergeChoices& choices)
      : component_(std::move(component)),
        pods_(pods),
        choices_(choices),
        configured_(pod_items(pods.configured, component_)),
        plain_(pod_items(pods.plain, component_)),
        here_(pod_items(pods.here, component_)),
        next_(pod_items(pods.next, component_)),
        unpatched_(pod_items(pods.unpatched, component_)),
        merged_{pods.next, {}} {}

  MergedPod run() {
    const bool whole = !item_value(here_, Kind::other, whole_command).is_null();
    for (const auto& item : differing())
      if (!whole || item.kind != Kind::flag) settle(item);
    if (changed_) merged_.pod = pod_form(std::move(merged_.pod));
    return std::move(merged_);
  }

 private:
  /// What the manifest has otherwise than configured, with its value there; null: not at all. An
  /// image always: the configured one has the tag that is here.
  Items differing() const {
    Items items;
    const auto add = [&](const PodItem& item, const Json& other) {
      const bool skipped = !choices_.known && is_probe(item);
      const bool differs = item.value != other || item.kind == Kind::image;
      if (differs && !skipped) items.push_back(item);
    };
    for (const auto& item : here_) add(item, item_value(configured_, item.kind, item.name));
    for (const auto& item : configured_)
      if (item_value(here_, item.kind, item.name).is_null())
        add({item.kind, item.name, Json()}, item.value);
    return items;
  }

  const Json& flag(const std::string& name) const { return item_value(here_, Kind::flag, name); }

  /// The row of a flag whose file or folder the volume holds; nullptr: there is none.
  const ChangeRow* holds_data(const std::string& volume) const {
    for (const auto& item : here_) {
      if (item.kind != Kind::flag) continue;
      const auto& row = change_row(component_, Kind::flag, item.name);
      if (row.rule != Rule::data) continue;
      for (const auto& value : item.value)
        if (mounted_volume(pods_.here, component_, value.get<std::string>()) == volume) return &row;
    }
    return nullptr;
  }

  ChangeRow row_of(const PodItem& item) const {
    ChangeRow row = change_row(component_, item.kind, item.name);
    if (item.kind == Kind::other && item.name == whole_command)
      return {component_, item.kind, "", Rule::data, kUnread};
    if (item.kind != Kind::volume) return row;
    if (const auto* held = holds_data(item.name))
      return {"", Kind::volume, "", held->rule, held->why};
    const bool encrypts = !flag(flag_names::encryption_config).is_null() && !item.value.is_null() &&
                          flag(flag_names::encryption_config) !=
                              item_value(configured_, Kind::flag, flag_names::encryption_config);
    return encrypts ? ChangeRow{"", Kind::volume, "", Rule::data, kPlugin} : row;
  }

  void settle(const PodItem& item) {
    if (item.kind == Kind::image) return settle_image(item);
    const auto& next = item_value(next_, item.kind, item.name);
    if (item.value == next) return;
    const auto row = row_of(item);
    ManualChange change{component_,
                        item.kind,
                        item.name,
                        text_of(item.kind, item.name, next),
                        text_of(item.kind, item.name, item.value),
                        row.rule,
                        true,
                        std::string(row.why)};
    if (row.rule == Rule::made) return settle_made(item, std::move(change));
    if (row.rule == Rule::stays) yield(item, change);
    if (choices_.writer != PodWriter::upgrade) change.kept = stays_beside_writer(row.rule, next);
    if (change.kept && item.kind == Kind::flag && !item.value.is_null())
      return put_flag_of_target(item, std::move(change));
    finish(item, std::move(change));
  }

  /// What init or join is told of the node is newer than its manifest, but for data in place.
  bool stays_beside_writer(Rule rule, const Json& next) const {
    if (rule == Rule::data)
      return choices_.writer == PodWriter::join || next.is_null() || usual_data(next);
    return rule == Rule::stays && choices_.writer == PodWriter::join;
  }

  /// etcd's default folder is no wish of anybody.
  bool usual_data(const Json& next) const {
    const auto usual = std::string(ClusterConfiguration().local_etcd.data_dir);
    return component_ == "etcd" &&
           (next == Json::array({usual}) || string_in(next, "/volume/hostPath/path") == usual);
  }

  void yield(const PodItem& item, ManualChange& change) const {
    const auto value = [&](const Items& items) { return item_value(items, item.kind, item.name); };
    if (value(next_) != value(unpatched_))
      change.why = "a patch of this command sets it";
    else if (value(plain_) == item.value && value(plain_) != value(configured_))
      change.why = "the configuration sets it, the manifest has the default";
    else if (choices_.reset)
      change.why = "--reset-manual-changes";
    change.kept = change.why.empty();
  }

  /// A proxy that the caller's environment has otherwise is worth a word.
  void settle_made(const PodItem& item, ManualChange change) {
    if (choices_.writer != PodWriter::upgrade) return;
    const bool told = item.kind == Kind::environment && change.configured;
    if (told && choices_.reset) change.kept = false;
    if (!item.value.is_null() && change.kept) put(item);
    if (told) merged_.changes.push_back(std::move(change));
  }

  /// The lists of a flag that is given several times add up.
  FilteredList filtered_list(const PodItem& flag) const {
    std::vector<std::string> lists;
    for (const auto& each : flag.value) lists.push_back(string_in(each, ""));
    if (flag.name == "feature-gates" && component_ != "etcd")
      return without_removed_gates(join(lists, ","), choices_.minor);
    return without_removed_entries(flag.name, join(lists, ","), choices_.minor);
  }

  void put_flag_of_target(PodItem item, ManualChange change) {
    auto why = removed_flag(component_, item.name, choices_.minor);
    auto gone = change;
    if (const auto list = filtered_list(item); !list.removed.empty()) {
      gone.here = list.removed;
      change.here = list.left;
      item.value = Json::array({list.left});
      why = "the target version does not start with it";
    } else if (!why.empty()) {
      change.here.reset();
    }
    if (!why.empty()) {
      gone.rule = Rule::removed;
      gone.kept = false;
      gone.why = why;
      merged_.changes.push_back(std::move(gone));
    }
    if (change.here && !(change.here->empty() && !why.empty())) finish(item, std::move(change));
  }

  void settle_image(const PodItem& item) {
    const auto text = [&](const Items& items) {
      const auto& value = item_value(items, Kind::image, item.name);
      return value.is_string() ? value.get<std::string>() : std::string();
    };
    auto image = merge_image(
        component_, {text(configured_), text(plain_), text(here_), text(next_)}, choices_.reset);
    const bool patched = text(next_) != text(unpatched_);
    if (patched || choices_.writer != PodWriter::upgrade || !image.change) return;
    if (image.change->kept) put({Kind::image, item.name, image.image});
    merged_.changes.push_back(*std::move(image.change));
  }

  void finish(const PodItem& item, ManualChange change) {
    if (change.kept) put(item);
    merged_.changes.push_back(std::move(change));
  }

  void put(const PodItem& item) {
    changed_ = true;
    put_item(merged_.pod, component_, item);
  }

  std::string component_;
  const PodVersions& pods_;
  const MergeChoices& choices_;
  Items configured_, plain_, here_, next_, unpatched_;
  MergedPod merged_;
  bool changed_ = false;
};

}  // namespace

MergedPod merge_pod(const std::string& component, const PodVersions& pods,
                    const MergeChoices& choices) {
  return Merge(component, pods, choices).run();
}

MergedPod merged_pod(const StaticPodPlan& next, std::span<const PatchFile> patches,
                     const PodsHere& here, const std::string& version) {
  Json made = patched_pod(next, patches);
  const auto text = here.manifests.find(next.name);
  const auto configured = here.configured.find(next.name), plain = here.plain.find(next.name);
  const auto pod =
      text == here.manifests.end() ? std::nullopt : first_mapping(text->second, next.name);
  if (!pod || configured == here.configured.end() || plain == here.plain.end()) return {made, {}};
  const auto target =
      Version::parse(next.name == "etcd" ? next.image.substr(next.image.rfind(':') + 1) : version);
  const PodVersions pods{pod_form(static_pod(configured->second)),
                         pod_form(static_pod(plain->second)), pod_form(*pod), std::move(made),
                         pod_form(static_pod(next))};
  return merge_pod(next.name, pods,
                   {PodWriter::upgrade, here.reset, here.known, target ? target->minor : 0});
}

Json rewritten_pod(const StaticPodPlan& next, std::span<const PatchFile> patches,
                   const std::string& text, PodWriter writer) {
  Json made = patched_pod(next, patches);
  const auto read = attempt([&] { return first_mapping(text, next.name); });
  if (!read || !*read || pod_fault(**read)) return made;  // nothing runs by it either
  const Json pod = pod_form(**read);
  const Json usual = pod_form(static_pod(next));
  return merge_pod(next.name, {usual, usual, pod, std::move(made), usual}, {writer}).pod;
}

}  // namespace kcluster
