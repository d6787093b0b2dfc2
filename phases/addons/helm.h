#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "machines/transport/remote.h"
#include "phases/addons/release.h"
#include "phases/setup/tool_directory.h"
#include "plan/machines/addons.h"
#include "ports/ports.h"

namespace kcluster {

/// The user's own helm, on this machine, for one add-on. Credentials and values reach it in files
/// that only the user can read. Each call throws Error with helm's message.
class Helm {
 public:
  /// Pulls or packages the chart, unless this run has done so before.
  Helm(const ListedAddon& addon, const MachinesFile& file, Ports& here);

  /// That helm can load the chart.
  void check_chart();
  /// Renders the chart with Helm's idea of a cluster of the file's version.
  Release render_templates(const std::optional<Release>& installed);
  /// Those in the chart's directory crds/, which Helm creates once and never changes.
  std::vector<Json> definitions();

  /// From now on it acts as that control plane's administrator.
  void log_in(Remote& leader);
  /// What install() would make of the release now. It changes nothing.
  Release render(const std::optional<Release>& installed);
  /// Installs or upgrades the release. It neither waits nor rolls back.
  void install(const std::optional<Release>& installed, const std::string& description);
  /// Whether install() has the API server merge the changes, as Helm 4 does for its own releases.
  bool applies_server_side(const std::optional<Release>& installed) const;

 private:
  std::string fetch_chart();
  std::vector<std::string> pull_arguments() const;
  std::vector<std::string> with_release(std::vector<std::string> words);
  std::string write(const std::string& name, const std::string& text);
  std::string run(const std::vector<std::string>& words);
  std::string remedy_for(const std::string& message) const;

  const AddonSpec& addon_;
  std::string& archive_;
  const MachinesFile& file_;
  Ports& here_;
  ToolDirectory scratch_;
  std::string chart_;            ///< the path of a copy of the archive
  std::string kubeconfig_;       ///< the flag
  std::pair<int, int> version_;  ///< major and minor
};

}  // namespace kcluster
