#include "manifest/merge_pod.h"

#include <algorithm>
#include <utility>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "manifest/merge.h"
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
        is_upgrade_(choices.writer == PodWriter::upgrade) {}

  MergedPod run() {
    const bool whole = !item_value(here_, Kind::other, whole_command).is_null();
    Json pod = pods_.here;
    bool is_as_generated = true;
    for (auto item : all_items()) {
      if (whole && item.kind == Kind::flag) continue;
      auto settled = settle(item);
      const auto live = std::exchange(item.value, std::move(settled));
      is_as_generated = is_as_generated && item.value == value(next_, item);
      if (item.value != live) put_item(pod, component_, item);
    }
    return {is_as_generated ? pods_.next : pod_form(std::move(pod)), std::move(changes_)};
  }

 private:
  static const Json& value(const Items& items, const PodItem& item) {
    return item_value(items, item.kind, item.name);
  }

  /// Those of any form, each with its value in the manifest; null: it is not there.
  Items all_items() const {
    Items items = here_;
    for (const auto* others : {&configured_, &next_})
      for (const auto& item : *others)
        if (std::ranges::none_of(items, [&](const PodItem& each) {
              return each.kind == item.kind && each.name == item.name;
            }))
          items.push_back({item.kind, item.name, Json()});
    return items;
  }

  /// A field of a probe that the new version brings, and that the user has added already. A mix of
  /// both might have two handlers.
  bool is_in_own_probe(const PodItem& item) const {
    const auto probe = "/" + item.name.substr(0, item.name.find('/'));
    const auto has = [&](const Json& pod) {
      return !value_in(pod_container(pod, component_), probe).is_null();
    };
    return is_probe(item) && probe != "/ports" && has(pods_.here) && !has(pods_.configured);
  }

  /// A probe that the new version brings asks where the manifest's other probes do. The
  /// configuration may name another address than the component listens on.
  Json aimed_like_other_probes(const PodItem& item) const {
    const auto& next = value(next_, item);
    if (!is_upgrade_ || next != value(unpatched_, item)) return next;
    for (const std::string field : {"/httpGet/host", "/httpGet/port", "/httpGet/scheme"})
      for (const char* probe : {"livenessProbe", "startupProbe"})
        if (const PodItem other{Kind::other, probe + field, Json()};
            item.name.ends_with(field) && !value(here_, other).is_null())
          return value(here_, other) == value(configured_, other) ? next : value(here_, other);
    return next;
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

  /// The item's value in the new manifest.
  Json settle(const PodItem& item) {
    if (item.kind == Kind::image) return settle_image(item);
    const auto &before = value(configured_, item), &next = value(next_, item);
    if (item.value == next || (!choices_.known && is_probe(item))) return next;
    const auto row = row_of(item);
    if (row.rule == Rule::made) return settle_made(item, row);
    if (item.value == before && !is_in_own_probe(item))
      return before.is_null() ? aimed_like_other_probes(item) : next;
    auto change = change_of(item, row);
    if (row.rule == Rule::stays) yield(item, change);
    if (!is_upgrade_) change.kept = stays_beside_writer(row.rule, next);
    change.is_conflict = change.kept && before != value(unpatched_, item);
    if (change.kept && item.kind == Kind::flag && !item.value.is_null())
      return flag_of_target(item, std::move(change));
    changes_.push_back(change);
    if (!change.kept) return next;
    if (is_in_own_probe(item)) return item.value;
    return apply_difference({before, value(unpatched_, item), item.value}, OnConflict::keep_live,
                            item.name)
        .value;
  }

  ManualChange change_of(const PodItem& item, const ChangeRow& row) const {
    return {component_,
            item.kind,
            item.name,
            text_of(item.kind, item.name, value(next_, item)),
            text_of(item.kind, item.name, item.value),
            row.rule,
            true,
            std::string(row.why)};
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
    const auto &before = value(configured_, item), &after = value(unpatched_, item);
    if (value(next_, item) != after)
      change.why = "a patch of this command sets it";
    else if (item.kind == Kind::flag && !before.is_null() && after.is_null())
      change.why = "the target version has another flag for it, and refuses both together";
    else if (choices_.applies_configuration && value(plain_, item) == item.value &&
             item.value != before)
      change.why = "the configuration sets it, the manifest has the default";
    else if (choices_.reset)
      change.why = "--reset-manual-changes";
    change.kept = change.why.empty();
  }

  /// A proxy that the caller's environment has otherwise is worth a word.
  Json settle_made(const PodItem& item, const ChangeRow& row) {
    const auto& next = value(next_, item);
    const bool is_patched = next != value(unpatched_, item);
    const bool is_filled_in = choices_.applies_configuration || choices_.reset || is_patched;
    if (!is_upgrade_ || (item.value.is_null() && is_filled_in)) return next;
    if (item.kind != Kind::environment || next.is_null()) return item.value;
    changes_.push_back(change_of(item, row));
    changes_.back().kept = !choices_.reset;
    return choices_.reset ? next : item.value;
  }

  /// The lists of a flag that is given several times add up.
  FilteredList filtered_list(const PodItem& flag) const {
    std::vector<std::string> lists;
    for (const auto& each : flag.value) lists.push_back(string_in(each, ""));
    if (flag.name == "feature-gates" && component_ != "etcd")
      return without_removed_gates(join(lists, ","), choices_.minor);
    return without_removed_entries(flag.name, join(lists, ","), choices_.minor);
  }

  /// A flag that somebody set, without what the target version no longer starts with.
  Json flag_of_target(PodItem item, ManualChange change) {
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
      gone.kept = gone.is_conflict = false;
      gone.why = why;
      changes_.push_back(std::move(gone));
    }
    if (!change.here || (change.here->empty() && !why.empty()))
      return value(choices_.applies_configuration ? next_ : plain_, item);
    changes_.push_back(std::move(change));
    return item.value;
  }

  Json settle_image(const PodItem& item) {
    const auto text = [&](const Items& items) { return string_in(value(items, item), ""); };
    if (!is_upgrade_ || text(next_) != text(unpatched_)) return text(next_);
    auto merged =
        merge_image(component_, {text(here_), text(next_), text(plain_)},
                    {choices_.reset, choices_.applies_configuration, choices_.is_downgrade});
    if (merged.change) changes_.push_back(*std::move(merged.change));
    return merged.image;
  }

  std::string component_;
  const PodVersions& pods_;
  const MergeChoices& choices_;
  Items configured_, plain_, here_, next_, unpatched_;
  bool is_upgrade_;
  std::vector<ManualChange> changes_;
};

bool is_downgrade(const PodsHere& here, const std::string& version) {
  const auto& image = here.configured.at("kube-apiserver").image;
  return Version::parse(version) < Version::parse(image_tag(image));
}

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
  const auto target = Version::parse(next.name == "etcd" ? image_tag(next.image) : version);
  const PodVersions pods{pod_form(static_pod(configured->second)),
                         pod_form(static_pod(plain->second)), pod_form(*pod), std::move(made),
                         pod_form(static_pod(next))};
  return merge_pod(next.name, pods,
                   {PodWriter::upgrade, here.reset, here.known, target ? target->minor : 0,
                    here.applies_configuration, is_downgrade(here, version)});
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
