#pragma once
#include <set>
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What a machine needs before it can be a node: kcluster, packages, files and images.
namespace kcluster {

/// kcluster, with its set-up scripts.
struct SendProgram {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct InstallPackages {
  std::vector<std::string> packages;
  std::string version = {};  ///< of Kubernetes; "": the file's
  bool reinstalls = false;   ///< a kubelet that dpkg lists already, as after its program was lost
  /// As package_request(), of those that the machine is to get.
  std::vector<std::string> requests(const MachinesFile& file, const SeenMachine& machine) const;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Of the key `packages`.
struct InstallListedPackages {
  std::vector<std::string> packages;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct WriteFiles {
  std::string set;  ///< as in plan/machines/file_sets.h
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct LoadBundle {
  std::vector<std::string> images;      ///< as the bundle names them
  std::set<std::string> replaced = {};  ///< those whose other content on the machine is replaced
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Puts kMissingImagesTaint on a Node, or takes it off.
struct SetMissingImagesTaint {
  std::string node;
  bool is_wanted;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct PullImages {
  std::vector<std::string> images;
  /// Otherwise it only saves time: what needs an image pulls it again, and may do without.
  bool is_required = false;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Those that a machine of that role needs in that version of Kubernetes.
std::vector<std::string> images_in_version(const MachinesFile& file, const MachineSpec& machine,
                                           const std::string& version);

/// Those of the wanted images and of needed_images() that the file's bundle has for the machine,
/// and those that it has for every machine. These include each pause image, because the runtime may
/// still use an older one. It replaces nothing.
LoadBundle plan_bundle_load(const std::vector<std::string>& wanted, const MachinesFile& file,
                            const Survey& survey, const SeenMachine& machine);

/// Those of its images, and of the machine's own, that it would load or pin.
std::vector<std::string> due_images(const LoadBundle& load, const MachineImages& seen);
std::string load_summary(const LoadBundle& load);

/// The bundle's images for the Kubernetes versions that the control planes run. If the survey has
/// their last upgrade, as for a rollback, both of its versions count.
LoadBundle plan_images_in_use(const MachinesFile& file, const Survey& survey,
                              const SeenMachine& machine);

/// Reloads those on each node that has lost one to the kubelet's garbage collection, because a pod
/// that is restarted or moved cannot pull them. The stage has no lanes if nothing is lost.
FleetStage plan_image_reload(const MachinesFile& file, const Survey& survey);

/// Keeps new pods off the absent nodes that miss the images which this run loads.
FleetStage plan_taints_of_absent_nodes(const MachinesFile& file, const Survey& survey);

/// kcluster, the proxy, the packages, the kernel, the registries, and a new machine's files.
FleetLane plan_setup(const MachinesFile& file, const SeenMachine& machine);

}  // namespace kcluster
