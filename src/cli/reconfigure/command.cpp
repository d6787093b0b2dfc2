#include "cli/reconfigure/command.h"

#include <CLI/App.hpp>

#include "cli/drain_help.h"
#include "cli/tables.h"
#include "phases/reconfigure/move_node.h"
#include "phases/reconfigure/settings.h"
#include "phases/reconfigure/table.h"

namespace kcluster {
namespace {

/// Flags of init that stand for one setting.
constexpr std::pair<const char*, const char*> kInitFlags[] = {
    {"--image-repository", "imageRepository"},
    {"--pod-network-cidr", "networking.podSubnet"},
    {"--service-cidr", "networking.serviceSubnet"},
    {"--service-dns-domain", "networking.dnsDomain"},
    {"--control-plane-endpoint", "controlPlaneEndpoint"},
    {"--kubernetes-version", "kubernetesVersion"},
};

/// Only `kcluster apply` uses them.
void add_fleet_flags(CLI::App& command, SettingsOptions& options) {
  command.add_option("--stale", options.stale)
      ->check(CLI::IsMember({"keep", "replace"}))
      ->group("");
  command.add_option("--files", options.files)->group("");
}

/// A new CPU or memory manager policy drains the node.
void add_drain_flags(CLI::App& command, ChangeOptions& options) {
  const std::string with_drain = "if the node is drained: ";
  command.add_option("--drain-timeout", options.drain_timeout,
                     with_drain + "timeout for that (default 5m)");
  command.add_option("--workload-timeout", options.workload_timeout,
                     with_drain + kWorkloadTimeoutHelp);
  command.add_flag("--force", options.force, with_drain + kForceDrainHelp);
  command.add_option("--kubeconfig", options.kubeconfig,
                     with_drain + "the credentials for that; default: the node's own");
}

void add_request(CLI::App& command, SettingsOptions& options) {
  auto& request = options.request;
  add_fleet_flags(command, options);
  command.add_option("--config", request.file_name,
                     "file whose ClusterConfiguration, KubeletConfiguration and "
                     "KubeProxyConfiguration replace the stored ones");
  command
      .add_option("--set", request.set,
                  "a setting, such as apiServer.extraArgs.audit-log-maxage=30, "
                  "kubelet.maxPods=200 or kubeProxy.mode=nftables; may be repeated")
      ->type_name("KEY=VALUE");
  command.add_option("--unset", request.unset, "KEY that returns to its default; may be repeated");
  command
      .add_option("--apiserver-cert-extra-sans", request.extra_sans,
                  "SANs to add to the API server certificate, comma-separated")
      ->delimiter(',');
  for (const auto& row : kInitFlags) {
    const auto assignment = std::string(row.second) + "=";
    const auto set = [&request, assignment](const std::string& value) {
      request.set.push_back(assignment + value);
    };
    command.add_option_function<std::string>(row.first, set,
                                             "same as --set " + assignment + "VALUE");
  }
}

template <class Workflow>
SettingsOptions& runs_settings(CLI::App& command, Session& session, Workflow workflow) {
  const auto options = std::make_shared<SettingsOptions>();
  runs_change(command, session, options, workflow);
  return *options;
}

void add_reconfigure_plan(CLI::App& command, Session& session) {
  const auto plan = [](SettingsOptions options, const Approve& approve, Runner& runner) {
    runner.begin_dry_run();
    options.only_plans = true;
    apply_settings(options, approve, runner);
  };
  add_request(command, runs_settings(command, session, plan));
  add_output(command, session.globals);
}

void add_reconfigure_apply(CLI::App& command, Session& session) {
  auto& options = runs_settings(command, session, apply_settings);
  add_request(command, options);
  add_drain_flags(command, options);
  add_change_options(command, options, session.globals);
}

void add_reconfigure_node(CLI::App& command, Session& session) {
  // It never asks, like `upgrade node`: the decision was made on the first control plane.
  const auto follow = [&session](const SettingsOptions& options, const Approve&, Runner& runner) {
    follow_settings(options, plan_approval(true, session.globals, runner), runner);
  };
  auto& options = runs_settings(command, session, follow);
  command
      .add_option("--etcd-image-tag", options.etcd_tag,
                  "also upgrade this node's etcd to this patch release, such as 3.6.11-0; the "
                  "cluster's settings do not change")
      ->type_name("TAG");
  add_fleet_flags(command, options);
  add_drain_flags(command, options);
  add_change_options(command, options, session.globals);
}

void add_reconfigure_adopt(CLI::App& command, Session& session) {
  add_change_options(command, runs_settings(command, session, adopt_settings), session.globals);
}

void add_reconfigure_rollback(CLI::App& command, Session& session) {
  auto& options = runs_settings(command, session, roll_back_change);
  add_drain_flags(command, options);
  add_change_options(command, options, session.globals);
}

void add_reconfigure_status(CLI::App& command, Session& session) {
  runs_settings(command, session,
                [](const auto&, const auto&, Runner& runner) { report_change_status(runner); });
  add_output(command, session.globals);
}

void add_reconfigure_address(CLI::App& command, Session& session) {
  const auto options = std::make_shared<AddressOptions>();
  command.add_option(
      "address", options->address,
      "this node's new IP address; omit it if only the host name or the control plane changed");
  command.add_option("--endpoint", options->endpoint,
                     "HOST:PORT of the control plane, if that moved");
  add_change_options(command, *options, session.globals);
  runs_change(command, session, options, move_node);
}

constexpr Command kCommands[] = {
    {"plan", "show what new settings would change and restart", add_reconfigure_plan},
    {"apply", "change the cluster's settings, on this control plane first; rolled back if it fails",
     add_reconfigure_apply},
    {"node", "apply the cluster's changed settings to this node", add_reconfigure_node},
    {"rollback", "roll back the last change of this node, finished or not",
     add_reconfigure_rollback},
    {"status", "show this node's last change, and the nodes that are behind",
     add_reconfigure_status},
    {"adopt", "store manual changes of this control plane in the cluster's configuration",
     add_reconfigure_adopt},
    {"address", "bring this node back after its IP address or host name changed",
     add_reconfigure_address},
    {"endpoint", "set the control-plane endpoint", add_reconfigure_endpoint},
};

}  // namespace

void add_change_options(CLI::App& command, ChangeOptions& options, Globals& globals) {
  command.add_flag("-y,--yes", options.yes, "do not prompt");
  add_dry_run(command);
  command.add_option("--timeout", options.timeout,
                     "how long components may take to become healthy (default 4m)");
  command.footer(phase_list<NodeChange>(change_table()));
  add_output(command, globals);
}

void add_reconfigure(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  for (const auto& row : kCommands)
    row.add(*command.add_subcommand(row.name, row.summary), session);
}

}  // namespace kcluster
