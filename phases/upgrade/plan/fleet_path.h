#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "phases/upgrade/plan/path.h"
#include "plan/machines/runtime.h"
#include "plan/machines/survey.h"

namespace kcluster {

/// What each machine needs on its way to the file's version. Both arguments must outlive it.
class FleetUpgrade {
 public:
  FleetUpgrade(const MachinesFile& file, const Survey& survey);

  /// A cluster that has the version, or does not exist yet, has one step without work.
  const std::vector<UpgradeStep>& path() const { return path_; }
  bool spans_several_minors() const { return path_.size() > 2; }
  bool changes_minor() const { return path_.front().version.minor < path_.back().version.minor; }

  /// Whether kube-proxy and CoreDNS follow the control planes in that step of the path. They do
  /// with the kubelets, at the end, and where kube-proxy would be too old for the next step.
  bool upgrades_addons(const UpgradeStep& step) const;
  /// Whether they must first catch up with the version that the cluster has.
  bool are_addons_behind() const;

  /// Of the patch release that its etcd needs before that step.
  std::string etcd_patch_tag(const SeenMachine& machine, const UpgradeStep& step) const;
  /// Their versions, oldest first.
  std::vector<std::string> kubelets_to_install(const SeenMachine& machine) const;
  std::vector<RuntimeUpgrade> runtime_upgrades(const SeenMachine& machine) const;
  /// Those of its join, or of all steps of its upgrade.
  std::vector<std::string> images_of(const SeenMachine& machine) const;
  /// Those of images_of() that it lacks, and can pull beforehand.
  std::vector<std::string> images_to_pull(const SeenMachine& machine) const;

  /// What stands in the way of any step, as far as the file and the machines' facts show it.
  std::vector<Finding> faults() const;

 private:
  std::string etcd_image_before_patch(const SeenMachine& machine) const;
  std::string etcd_patch_image(const SeenMachine& machine, const UpgradeStep& step) const;
  std::vector<std::string> missing_images(const SeenMachine& machine) const;
  void check_etcd_patches(const SeenMachine& machine, std::vector<Finding>& faults) const;
  void check_long_path(const SeenMachine& machine, std::vector<Finding>& faults) const;
  void check_installed(const SeenMachine& machine, std::vector<Finding>& faults) const;

  const MachinesFile& file_;
  const Survey& survey_;
  std::vector<UpgradeStep> path_;
};

/// Why no package can give it these versions of the kubelet; nullopt: one can.
std::optional<Finding> unpackaged_kubelet(const SeenMachine& machine,
                                          const std::vector<std::string>& versions);

/// For a plan's `restarts`, in a row that changes kube-proxy.
std::string addon_restarts(const Survey& survey);

}  // namespace kcluster
