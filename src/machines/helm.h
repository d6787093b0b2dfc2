#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "host/scratch_folder.h"
#include "machines/remote.h"
#include "ports/ports.h"

namespace kcluster {

/// The user's own helm, on this machine. Credentials and values reach it in files that only the
/// user can read. Each call throws Error with helm's message.
class Helm {
 public:
  Helm(const MachinesFile& file, Ports& here);

  /// That helm is installed, and finds the chart.
  void check_chart(const AddonSpec& addon);

  /// From now on it acts as that control plane's administrator.
  void log_in(Remote& leader);
  /// Installs or upgrades the release. It neither waits nor rolls back.
  void install(const AddonSpec& addon);
  /// The objects of the release.
  std::vector<Json> objects(const AddonSpec& addon);

 private:
  std::string write(const std::string& name, const std::string& text);
  std::string run(const AddonSpec& addon, const std::vector<std::string>& words);

  const MachinesFile& file_;
  Ports& here_;
  ScratchFolder scratch_;
  std::string kubeconfig_;  ///< the flag
};

}  // namespace kcluster
