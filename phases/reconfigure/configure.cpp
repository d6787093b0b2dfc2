#include "phases/reconfigure/configure.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "manifest/merge.h"
#include "manifest/merge_pod.h"
#include "manifest/pod_form.h"
#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "observe/surroundings.h"
#include "phases/reconfigure/draft.h"
#include "pki/subject.h"
#include "plan/certs/certificates.h"
#include "plan/components.h"
#include "plan/kubelet.h"
#include "plan/pods/control_plane.h"
#include "plan/pods/etcd.h"
#include "plan/pods/here.h"
#include "plan/pods/mounts.h"
#include "plan/pods/plain.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {
namespace {

using Items = std::vector<PodItem>;
using ItemKind = ManualChange::Kind;

/// Only etcd's tag is a setting. It moves within a minor version, and never down.
std::string changed_image(const std::string& before, const std::string& after,
                          const std::string& here) {
  const auto repository =
      image_repository(image_repository(before) == image_repository(after) ? here : after);
  const auto kept = here.substr(image_repository(here).size());
  if (image_tag(before) == image_tag(after)) return repository + kept;
  const auto running = Version::parse(image_tag(here));
  const auto wanted = Version::parse(image_tag(after));
  if (running && wanted && *wanted <= *running) return repository + kept;
  if (!running || !wanted || wanted->minor != running->minor)
    throw Error(fmt::format("etcd {} is not a patch release of the running {}", image_tag(after),
                            image_tag(here)),
                "set the tag with `kubectl -n kube-system edit configmap kubeadm-config`, then run "
                "`kcluster upgrade apply` with the running version, which takes a backup",
                Exit::usage);
  return repository + ":" + image_tag(after);
}

/// Another control plane may have adopted its own; this one's data stays where it is.
bool is_fixed(const std::string& component, const PodItem& item) {
  return item.kind == ItemKind::flag ? is_fixed_flag(component, item.name)
                                     : item.name == "etcd-data";
}

void configure_pod(Json& pod, const std::string& component, const Items& before, Items after) {
  const auto here = pod_items(pod, component);
  for (const auto& item : before)
    if (item_value(after, item.kind, item.name).is_null())
      after.push_back({item.kind, item.name, nullptr});
  for (auto item : after) {
    const auto& old = item_value(before, item.kind, item.name);
    const auto& running = item_value(here, item.kind, item.name);
    if (item.value == old || item.value == running || is_fixed(component, item)) continue;
    if (item.kind == ItemKind::flag && !item_value(here, ItemKind::other, whole_command).is_null())
      throw Error("the command in " + manifest_path(component) + " is not a plain list of flags",
                  "change --" + item.name + " there by hand");
    if (item.kind == ItemKind::image) item.value = changed_image(old, item.value, running);
    put_item(pod, component, item);
  }
}

/// What was written into kubeadm-config by hand and never reached this manifest counts as new.
void forget_unapplied(Items& before, const Items& plain, const Items& here) {
  for (auto& item : before) {
    const auto& usual = item_value(plain, item.kind, item.name);
    if (item.kind != ItemKind::image && item_value(here, item.kind, item.name) == usual)
      item.value = usual;
  }
}

void configure_certificates(const Config& before, const Config& after, Files& files, Time now,
                            Unapplied unapplied) {
  const auto old = plan_certificates(before), plan = plan_certificates(after);
  for (const auto& row : plan.rows) {
    if (row.sans.empty()) continue;
    const auto& previous = old.row(row.name).sans;
    auto added = missing_sans(previous, row.sans);
    if (row.name == "apiserver" && unapplied == Unapplied::applied)
      added = after.cluster.api_server.cert_sans;
    if (added.empty() && previous == row.sans) continue;
    change_sans({row.certificate, row.key, plan.row(row.authority).certificate}, added,
                missing_sans(row.sans, previous), files, now);
  }
}

/// As forget_unapplied(): without the stored settings that never reached this node's file.
Json applied_kubelet_settings(Config config, const Surroundings& around, const Json& here) {
  const auto stored = plan_kubelet(config, around).config;
  config.kubelet = complete_kubelet({.cluster = config.cluster});
  const auto usual = plan_kubelet(config, around).config;
  auto applied = stored;
  for (const auto& [key, value] : stored.items())
    if (!here.contains(key) && !usual.contains(key)) applied.erase(key);
  return applied;
}

PodsHere pods_here(const Config& config, const Surroundings& around, const Files& files) {
  Manifests manifests;
  for (const auto* component : kControlPlanePods)
    if (const auto text = files.read(manifest_path(component))) manifests[component] = *text;
  return plan_pods_here(manifests, config, around, false);
}

}  // namespace

std::map<std::string, Json> generated_pods(const Config& config, Surroundings around) {
  around.proxies.clear();
  const auto plan = plan_control_plane(config, around);
  std::map<std::string, Json> pods;
  for (const auto* pod : {&plan.apiserver, &plan.controller_manager, &plan.scheduler})
    pods[pod->name] = pod_form(static_pod(*pod));
  if (const auto etcd = plan_etcd(config, around); etcd.local)
    pods["etcd"] = pod_form(static_pod(etcd.pod));
  return pods;
}

void configure_control_plane(const Config& before, const Config& after, const Surroundings& around,
                             Files& files, Time now, Unapplied unapplied) {
  const auto old = generated_pods(before, around);
  // both with the node's present trust folders, so that only settings differ
  const auto plain = generated_pods(without_extras(before), around);
  for (const auto& next : generated_pods(after, around)) {
    const auto& component = next.first;
    edit_pod(files, component, [&](Json& pod) {
      auto base = pod_items(old.at(component), component);
      if (unapplied == Unapplied::applied)
        forget_unapplied(base, pod_items(plain.at(component), component),
                         pod_items(pod, component));
      configure_pod(pod, component, base, pod_items(next.second, component));
    });
  }
  configure_certificates(before, after, files, now, unapplied);
}

void raise_etcd_patch(const std::string& tag, Files& files) {
  const auto wanted = Version::parse(without_digest(tag));
  if (!wanted)
    throw Error("invalid version \"" + tag + "\" in --etcd-image-tag", "use a tag such as 3.6.11-0",
                Exit::usage);
  if (!files.look(manifest_path("etcd")))
    throw Error("this node has no etcd static pod",
                "use --etcd-image-tag only on control planes with a local etcd", Exit::usage);
  edit_pod(files, "etcd", [&](Json& pod) {
    const auto here = pod_image(pod, "etcd");
    const auto running = Version::parse(image_tag(here));
    if (!running || running->major != wanted->major || running->minor != wanted->minor)
      throw Error(fmt::format("etcd {} is not a patch release of the running {}", tag, here),
                  "choose a tag of the running minor version; `kcluster upgrade` changes the minor",
                  Exit::usage);
    if (wanted->patch > running->patch)
      put_item(pod, "etcd", {ItemKind::image, "image", image_repository(here) + ":" + tag});
  });
}

bool configure_kubelet(const Config& before, const Config& after, const Surroundings& around,
                       Files& files, Unapplied unapplied) {
  bool changed = false;
  const auto path = kubelet_config_file(files);
  edit_file(files, path, [&](const std::string& text) {
    const auto here = one_mapping(text, path).value_or(Json::object());
    auto later = around;
    later.kubelet_overrides = read_kubelet_overrides(files);
    const auto old = unapplied == Unapplied::applied
                         ? applied_kubelet_settings(before, around, here)
                         : plan_kubelet(before, around).config;
    const ThreeWay settings{old, plan_kubelet(after, later).config, here};
    auto next = apply_difference(settings, OnConflict::take_after).value;
    next.merge_patch(later.kubelet_overrides);  // an upgrade by kubeadm drops them
    changed = next != here;
    return changed ? write_yaml(next) : text;
  });
  return changed;
}

std::vector<ManualChange> manual_edits(const Config& config, const Surroundings& around,
                                       const Files& files) {
  const auto here = pods_here(config, around, files);
  std::vector<ManualChange> edits;
  for (const auto& [component, pod] : here.configured)
    for (auto& edit : merged_pod(pod, {}, here, config.cluster.kubernetes_version.text()).changes)
      if (edit.kept && edit.here != edit.configured) edits.push_back(std::move(edit));
  return edits;
}

}  // namespace kcluster
