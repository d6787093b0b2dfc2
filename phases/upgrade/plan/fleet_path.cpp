#include "phases/upgrade/plan/fleet_path.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kubernetes/firewall.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "kubernetes/readiness.h"
#include "kubernetes/traits.h"
#include "phases/setup/plan/fleet.h"
#include "plan/images.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/firewall.h"
#include "plan/machines/setup.h"
#include "plan/versions/etcd_step.h"
#include "plan/versions/removals.h"
#include "plan/versions/versions.h"

namespace kcluster {
namespace {

using Findings = std::vector<Finding>;

Finding fault(const std::string& subject, const std::string& what, const std::string& remedy) {
  return {Finding::Weight::error, subject, "", what, remedy};
}

std::optional<Version> etcd_version(const SeenMachine& machine) {
  return tag_version(image_tag(machine.facts->etcd_image));
}

bool has_node(const Survey& survey, const SeenMachine& machine) {
  return machine.is_member() && survey.nodes.contains(machine.spec.name);
}

std::vector<UpgradeStep> path_of(const MachinesFile& file, const Survey& survey) {
  const auto& target = *file.config.cluster.kubernetes_version.value();
  UpgradeStart start{Version::parse(survey.version).value_or(target), {}, {}};
  bool has_begun = false;
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    if (!has_node(survey, machine)) continue;
    start.kubelets[name] = Version::parse(running_kubelet(survey, machine)).value_or(Version());
    if (const auto etcd = etcd_version(machine)) start.etcd[name] = *etcd;
    if (machine.facts->unfinished == Unfinished::drain) start.drained.insert(name);
    if (const auto interrupted = Version::parse(machine.facts->upgrade_target)) {
      start.version = std::max(start.version, *interrupted);
      has_begun = true;
    }
  }
  const auto is_behind = [&](const SeenMachine& each) {
    const auto version = each.spec.control_plane && each.is_member()
                             ? Version::parse(each.facts->control_plane)
                             : std::nullopt;
    return version &&
           (start.version == target ? *version != target : version->minor < start.version.minor);
  };
  start.control_planes_behind = has_begun || std::ranges::any_of(survey.machines, is_behind);
  if (file.ignores("EtcdVersionSkew")) start.etcd.clear();
  auto path = upgrade_path(start, target, file.intermediate_versions, file.config.cluster);
  // Such an upgrade has passed its preflight, and no other change can run until it ends.
  if (has_begun) path.front().etcd_members.clear();
  return path;
}

/// The file's settings are applied before the upgrade, so they count and not the stored ones.
Findings refused_settings(const MachinesFile& file, const Version& target) {
  const auto& config = file.config;
  auto faults = refused_arguments({config.cluster, config.kubelet, config.proxy, ""}, target);
  std::ranges::move(refused_etcd_tag(config.cluster, target), std::back_inserter(faults));
  const Json none = Json::object();
  for (const auto& machine : file.machines)
    for (auto found : refused_arguments({{}, machine.kubelet, none, ""}, target)) {
      found.what = machine.name + "'s " + found.what;
      faults.push_back(std::move(found));
    }
  std::erase_if(faults, [&](const Finding& each) { return file.ignores(each.name); });
  for (auto& each : faults) each.name = file.source;
  return faults;
}

/// Without kubelet.conf the machine would count as blank, and with a stale one the wrong
/// credentials would be checked and renewed.
Finding other_kubeconfig(const SeenMachine& machine) {
  return fault(machine.spec.name,
               fmt::format("its kubelet's kubeconfig is {}, but kcluster and kubeadm only use {}",
                           machine.facts->other_kubeconfig, paths::kubelet_conf),
               "move the file there, and change --kubeconfig; `systemctl cat kubelet` shows where");
}

bool is_too_old(const Version& kube_proxy, const Version& servers) {
  return kube_proxy.minor + kKubeletLag < servers.minor;
}

}  // namespace

std::optional<Finding> unpackaged_kubelet(const SeenMachine& machine,
                                          const std::vector<std::string>& versions) {
  const auto& program = machine.facts->services.kubelet_program;
  if (program.empty() || program == kPackagedKubelet) return std::nullopt;
  return fault(
      machine.spec.name,
      fmt::format("its kubelet is {}, but the package only replaces {}", program, kPackagedKubelet),
      fmt::format("put the kubelet {} at {} yourself{}; or move it to {}, and change "
                  "ExecStart in `systemctl edit --full kubelet`",
                  versions.front(), program,
                  versions.size() > 1 ? " and apply that version first" : "", kPackagedKubelet));
}

std::string addon_restarts(const Survey& survey) {
  std::vector<std::string> down;
  for (const auto& [name, node] : survey.nodes)
    if (readiness(node).unknown) down.push_back(name);
  if (down.empty() || survey.kube_proxy_tag.empty()) return "CoreDNS, kube-proxy";
  return fmt::format(
      "CoreDNS, kube-proxy; kcluster deletes kube-proxy's old pods itself, as {} {} down",
      few_names(down), down.size() == 1 ? "is" : "are");
}

FleetUpgrade::FleetUpgrade(const MachinesFile& file, const Survey& survey)
    : file_(file), survey_(survey), path_(path_of(file, survey)) {}

bool FleetUpgrade::upgrades_addons(const UpgradeStep& step) const {
  auto proxy = tag_version(survey_.kube_proxy_tag).value_or(path_.front().version);
  for (auto each = path_.begin(); each + 1 != path_.end(); ++each) {
    const bool follows = !each->kubelets.empty() || is_too_old(proxy, each[1].version);
    if (&*each == &step) return follows;
    if (follows) proxy = each->version;
  }
  return true;
}

bool FleetUpgrade::are_addons_behind() const {
  const auto proxy = tag_version(survey_.kube_proxy_tag);
  return (survey_.has_deferred_addons && upgrades_addons(path_.front())) ||
         (changes_minor() && proxy && is_too_old(*proxy, path_[1].version));
}

std::vector<std::string> FleetUpgrade::kubelets_to_install(const SeenMachine& machine) const {
  std::vector<std::string> versions;
  for (const auto& step : path_)
    if (const auto version = step.version.text(); step.kubelets.contains(machine.spec.name) &&
                                                  machine.facts->kubelet != version &&
                                                  running_kubelet(survey_, machine) != version)
      versions.push_back(version);
  return versions;
}

std::vector<RuntimeUpgrade> FleetUpgrade::runtime_upgrades(const SeenMachine& machine) const {
  if (!has_node(survey_, machine)) return {};
  std::vector<Version> kubelets;
  for (const auto& step : path_)
    if (step.kubelets.contains(machine.spec.name)) kubelets.push_back(step.version);
  return kcluster::runtime_upgrades(file_, machine, survey_.nodes.at(machine.spec.name), kubelets);
}

/// The manifest's repository stays, unless the same run changes it first.
std::string FleetUpgrade::etcd_image_before_patch(const SeenMachine& machine) const {
  const bool moves =
      std::any_of(survey_.settings.begin(), survey_.settings.end(), [](const Json& each) {
        const auto key = string_in(each, "/key");
        return key == "imageRepository" || key == "etcd.local.imageRepository";
      });
  return moves ? etcd_image(file_.config.cluster) : machine.facts->etcd_image;
}

std::string FleetUpgrade::etcd_patch_tag(const SeenMachine& machine,
                                         const UpgradeStep& step) const {
  return etcd_tag(step.etcd_patch.value(), image_tag(etcd_image_before_patch(machine)));
}

std::string FleetUpgrade::etcd_patch_image(const SeenMachine& machine,
                                           const UpgradeStep& step) const {
  return image_repository(etcd_image_before_patch(machine)) + ":" + etcd_patch_tag(machine, step);
}

std::vector<std::string> FleetUpgrade::images_of(const SeenMachine& machine) const {
  std::vector<std::string> wanted;
  const auto add = [&](const std::string& image) {
    if (std::ranges::count(wanted, image) == 0) wanted.push_back(image);
  };
  for (const auto& step : path_) {
    if (&step == &path_.back() || (machine.is_member() && &step != &path_.front()))
      std::ranges::for_each(images_in_version(file_, machine.spec, step.version.text()), add);
    if (step.etcd_members.contains(machine.spec.name)) add(etcd_patch_image(machine, step));
  }
  if (wants_firewall(file_, survey_)) add(firewall::image);
  return wanted;
}

std::vector<std::string> FleetUpgrade::missing_images(const SeenMachine& machine) const {
  auto missing = images_of(machine);
  std::erase_if(missing, [&](const std::string& image) {
    return std::ranges::count(machine.facts->images, image) > 0;
  });
  return missing;
}

std::vector<std::string> FleetUpgrade::images_to_pull(const SeenMachine& machine) const {
  const bool pulls_in_init = !survey_.exists && machine.spec.name == survey_.leader &&
                             survey_.initial_control_planes.empty();
  const bool current = machine.is_member() && running_kubelet(survey_, machine) == file_.version();
  if (pulls_in_init || current || !file_.pulls_images()) return {};
  return missing_images(machine);
}

/// A machine that may not pull must have the image already, or get it from the bundle.
void FleetUpgrade::check_etcd_patches(const SeenMachine& machine, Findings& faults) const {
  for (const auto& step : path_) {
    if (!step.etcd_members.contains(machine.spec.name) || file_.pulls_images() ||
        file_.is_offline())
      continue;
    const auto image = etcd_patch_image(machine, step);
    const auto is_it = [&](const std::string& name) {
      return name == image || name == "docker.io/" + image;
    };
    if (std::ranges::any_of(machine.facts->images, is_it) ||
        std::ranges::any_of(file_.bundled_images, is_it, &BundledImage::name))
      continue;
    faults.push_back(fault(machine.spec.name,
                           fmt::format("it lacks {}, which etcd must run before the upgrade to {}",
                                       image, step.version.text()),
                           file_.bundle.empty()
                               ? "import that image there, since imagePullPolicy is Never"
                               : "run `kcluster config images pull --image " + image +
                                     "` where you created the bundle, and create it again"));
  }
}

void FleetUpgrade::check_long_path(const SeenMachine& machine, Findings& faults) const {
  const auto& name = machine.spec.name;
  const auto& next = path_[1].version;
  const auto running = Version::parse(running_kubelet(survey_, machine)).value_or(Version());
  // One that already runs ahead of the control plane stays, and each step narrows the gap.
  if (running.minor > path_.back().version.minor)
    faults.push_back(
        fault(name, fmt::format("its kubelet {} is newer than {}", running.text(), file_.version()),
              fmt::format("set kubernetesVersion to {}, or install the kubelet {} there",
                          running.text(), path_.front().version.text())));
  else if (const auto installed = Version::parse(machine.facts->kubelet);
           installed && installed->minor > std::max(next.minor, running.minor))
    faults.push_back(fault(name,
                           fmt::format("its installed kubelet {} is newer than the next step, {}",
                                       installed->text(), next.text()),
                           "install " + running_kubelet(survey_, machine) +
                               " again; apply installs each kubelet in its turn"));
  if (file_.pulls_images() || file_.is_offline() || file_.ignores("ImagePull")) return;
  if (const auto missing = missing_images(machine); !missing.empty())
    faults.push_back(fault(name, "it lacks the images " + join(missing, ", "),
                           "import them there, since imagePullPolicy is Never"));
}

void FleetUpgrade::check_installed(const SeenMachine& machine, Findings& faults) const {
  std::vector<std::string> missing;
  for (const auto& version : kubelets_to_install(machine)) missing.push_back("kubelet " + version);
  for (const auto& upgrade : runtime_upgrades(machine))
    missing.push_back("the upgrade of " + upgrade.words());
  if (!missing.empty())
    faults.push_back(fault(machine.spec.name, "it lacks " + join(missing, ", "),
                           "install that, or set `install: packages`"));
}

Findings FleetUpgrade::faults() const {
  if (spans_several_minors() && !file_.install_packages)
    return {fault("kubernetesVersion", "it skips a minor version after " + survey_.version,
                  fmt::format("apply v1.{} first; or set `install: packages`, so that apply can "
                              "install the kubelets on the way",
                              path_[1].version.minor))};
  auto faults = changes_minor() ? refused_settings(file_, path_.back().version) : Findings();
  for (const auto& machine : survey_.machines) {
    if (machine.facts && !machine.facts->other_kubeconfig.empty() &&
        (!machine.is_member() || path_.back().kubelets.contains(machine.spec.name)))
      faults.push_back(other_kubeconfig(machine));
    if (!has_node(survey_, machine)) continue;
    check_etcd_patches(machine, faults);
    if (spans_several_minors()) check_long_path(machine, faults);
    if (!file_.install_packages) check_installed(machine, faults);
    if (const auto versions = kubelets_to_install(machine);
        file_.install_packages && !versions.empty())
      if (const auto found = unpackaged_kubelet(machine, versions)) faults.push_back(*found);
  }
  return faults;
}

}  // namespace kcluster
