#include <fmt/format.h>
#include <CLI/App.hpp>

#include <algorithm>

#include "base/error.h"
#include "base/yaml.h"
#include "cli/init/command.h"
#include "cli/terminal.h"
#include "manifest/addons.h"
#include "node/reach.h"

namespace kcluster {
namespace {

constexpr std::string_view kOfCluster[] = {
    "addon",           "upload-config",      "upload-certs",
    "bootstrap-token", "mark-control-plane", "controller-accounts"};

std::string group_of(const std::string& phase) { return phase.substr(0, phase.find('/')); }

bool changes_cluster(const std::string& phase) {
  return std::find(std::begin(kOfCluster), std::end(kOfCluster), group_of(phase)) !=
         std::end(kOfCluster);
}

void refuse_unless(bool fits, const char* flag, const char* phases) {
  if (!fits)
    throw Error(fmt::format("{} does not apply to this phase", flag),
                fmt::format("remove it; it applies to {}", phases), Exit::usage);
}

}  // namespace

void add_init_phase_flags(CLI::App& command, PhaseOptions& options) {
  command.add_option("--kubeconfig", options.kubeconfig,
                     "kubeconfig for phases that change the cluster; default: admin.conf");
  command.add_option("--kubeconfig-dir", options.kubeconfig_dir,
                     "directory to write kubeconfigs to; default: /etc/kubernetes");
  command.add_flag("--print-manifest", options.print_manifest,
                   "print the addon manifests; change nothing");
}

void check_phase_flags(const std::string& phase, const PhaseOptions& options) {
  refuse_unless(options.kubeconfig.empty() || changes_cluster(phase), "--kubeconfig",
                "phases that change the cluster, such as addon");
  refuse_unless(options.kubeconfig_dir.empty() || group_of(phase) == "kubeconfig",
                "--kubeconfig-dir", "the phase kubeconfig");
  refuse_unless(!options.print_manifest || group_of(phase) == "addon", "--print-manifest",
                "the phase addon");
}

void print_addons(const InitPlan& plan, const std::string& phase) {
  std::vector<Json> objects;
  const auto add = [&](const char* part, bool wanted, const std::vector<Json>& made) {
    if (wanted && (phase.find('/') == phase.npos || phase == std::string("addon/") + part ||
                   phase == "addon/all"))
      objects.insert(objects.end(), made.begin(), made.end());
  };
  add("coredns", plan.coredns.wanted, coredns_objects(plan.coredns));
  add("kube-proxy", plan.proxy.wanted, proxy_objects(plan.proxy));
  for (const auto& object : objects) print_data(fmt::format("---\n{}", write_yaml(object)));
}

}  // namespace kcluster
