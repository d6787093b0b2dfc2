#include <CLI/App.hpp>

#include "cli/bundle.h"
#include "cli/upgrade/command.h"
#include "node/reach.h"
#include "cli/session.h"

namespace kcluster {
namespace {

void add_target_flags(CLI::App& c, UpgradeFlags& f) {
  add_switch(c, "--allow-experimental-upgrades", f.allow_experimental_upgrades,
             "allow upgrades to alpha, beta and release candidate versions");
  add_switch(c, "--allow-release-candidate-upgrades", f.allow_release_candidate_upgrades,
             "allow upgrades to release candidates");
  add_switch(c, "--print-config", f.print_config, "print the cluster's ClusterConfiguration");
}

void add_run_flags(CLI::App& c, UpgradeFlags& f) {
  add_switch(c, "--etcd-upgrade", f.etcd_upgrade, "also upgrade etcd; default: true");
  c.add_option("--ignore-preflight-errors", f.ignore_preflight_errors,
               "checks whose errors become warnings, comma-separated, or \"all\"")
      ->delimiter(',');
}

void add_work_flags(CLI::App& c, UpgradeFlags& f) {
  add_switch(c, "--certificate-renewal", f.certificate_renewal,
             "renew the certificates of upgraded components; default: true");
  add_switch(c, "--dry-run", f.dry_run, "show what would be done; change nothing");
  c.add_option("--patches", f.patches,
               "directory with patches for the generated manifests and configurations")
      ->transform([](const std::string& path) { return absolute(path); });
  c.add_option("--skip-phases", f.skip_phases, "phases to skip, comma-separated")->delimiter(',');
}

}  // namespace

void add_upgrade_flags(CLI::App& command, UpgradeRequest& options, UpgradeCommand which) {
  options.which = which;
  auto& flags = options.flags;
  const bool node = which == UpgradeCommand::node, diff = which == UpgradeCommand::diff;
  add_kubeconfig(command, options.kubeconfig);
  command.add_option("--config", flags.config,
                     "kubeadm configuration file with an UpgradeConfiguration");
  if (!node) command.add_option("version", flags.version, "target version, such as v1.37.3");
  if (!node && !diff) add_target_flags(command, flags);
  if (!diff) add_run_flags(command, flags);
  if (diff)
    command.add_option("-c,--context-lines", flags.context_lines,
                       "lines of context around each change; default: 3");
  if (which != UpgradeCommand::plan)
    command.add_flag(
        "--reset-manual-changes", options.settings.reset_manual_changes,
        "replace changes made by hand in static pod manifests and in the kubelet's configuration "
        "with the cluster's configuration; etcd's data directory and the flags needed to read "
        "stored data are kept");
  if (node || which == UpgradeCommand::apply)
    command.add_option("--final-version", options.final_version,
                       "the version that further upgrades will end at: check now what stands in "
                       "its way, and keep the first backup until then");
  if (node || which == UpgradeCommand::apply) add_work_flags(command, flags);
  if (node || which == UpgradeCommand::apply) add_bundle_choice(command, options.bundle);
  if (which == UpgradeCommand::apply)
    add_switch(command, "-f,--force", flags.force,
               "ignore overridable version-skew errors; do not prompt");
}

}  // namespace kcluster
