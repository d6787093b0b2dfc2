#include "tests/unit/upgrade/rewriting_commands.h"

#include "node/stored_configuration.h"
#include "phases/certs/recover_node.h"
#include "phases/certs/rotate_ca.h"
#include "phases/reconfigure/move_node.h"
#include "phases/reconfigure/set_endpoint.h"
#include "phases/reconfigure/settings.h"
#include "phases/upgrade/workflow.h"
#include "tests/unit/upgrade/life_operations.h"
#include "tests/unit/upgrade/random_edits.h"

namespace kcluster {
namespace {

using LaterEdits = RewritingCommand::LaterEdits;
using Preparation = std::function<void(SimulatedCluster&)>;

bool approve(const std::string&) { return true; }

Preparation after(std::vector<std::string> operations) {
  return [names = std::move(operations)](SimulatedCluster& cluster) {
    for (const auto& name : names)
      cluster.run(life_operation(name).command, life_operation(name).run);
  };
}

/// As the same command on another control plane would have left kubeadm-config.
Preparation after_storing(const char* pointer, const Json& value) {
  return [=](SimulatedCluster& cluster) {
    Client api(cluster.api());
    change_configuration(api, [&](Json& root) { root[Json::json_pointer(pointer)] = value; });
  };
}

void let_certificates_expire(SimulatedCluster& cluster) {
  cluster.clock.advance(std::chrono::days(400));
}

void upgrade_further_node(Runner& runner) {
  UpgradeRequest request{.which = UpgradeCommand::node, .kubeconfig = paths::admin_conf};
  request.flags.skip_phases = {"preflight"};  // its checks need a real node
  upgrade_this_node(request, approve, runner);
}

void move_to_spare_address(Runner& runner) {
  AddressOptions options;
  options.address = SimulatedCluster::kSpareAddress;
  move_node(options, approve, runner);
}

void name_endpoint_on_node(Runner& runner) {
  AddressOptions options;
  options.endpoint = "other.example:6443";
  move_node(options, approve, runner);
}

void name_endpoint(Runner& runner) { set_endpoint({.endpoint = "api.example:6443"}, runner); }

void roll_back_rotation(Runner& runner) {
  RotateCaOptions options;
  options.rollback = options.ignore_workloads = true;
  rotate_ca(options, approve, runner);
}

std::vector<RewritingCommand> command_table() {
  const auto one_flag = Json::array({{{"name", "node-monitor-period"}, {"value", "3s"}}});
  return {
      {.name = "upgrade apply"},
      {.name = "upgrade node",
       .prepare = after_storing("/kubernetesVersion", "v1.36.3"),
       .run = upgrade_further_node},
      {.name = "upgrade rollback",
       .prepare = after({"upgrade apply"}),
       .later_edits = LaterEdits::files_skipped},
      {.name = "reconfigure apply"},
      {.name = "reconfigure rollback",
       .prepare = after({"reconfigure apply"}),
       .later_edits = LaterEdits::refused},
      {.name = "reconfigure node",
       .prepare = after_storing("/controllerManager/extraArgs", one_flag),
       .run = [](Runner& runner) { follow_settings({}, approve, runner); }},
      {.name = "reconfigure adopt",
       .prepare = after({"edit by hand"}),
       .run = [](Runner& runner) { adopt_settings({}, approve, runner); }},
      {.name = "reconfigure address",
       .run = move_to_spare_address,
       .substitutions = {{kEditedAddress, SimulatedCluster::kSpareAddress}}},
      {.name = "reconfigure endpoint", .run = name_endpoint},
      {.name = "reconfigure address --endpoint",
       .prepare = [](auto& cluster) { cluster.run("reconfigure endpoint", name_endpoint); },
       .run = name_endpoint_on_node},
      {.name = "encryption enable"},
      {.name = "encryption rotate",
       .prepare = after({"encryption enable"}),
       .own_fields = "-encryption"},
      {.name = "encryption disable",
       .prepare = after({"encryption enable"}),
       .own_fields = "-encryption"},
      {.name = "certs renew"},
      {.name = "certs recover",
       .prepare = let_certificates_expire,
       .run = [](Runner& runner) { recover_node({}, runner); }},
      {.name = "certs rotate-ca"},
      {.name = "certs rotate-ca --rollback",
       .prepare = after({"certs rotate-ca, one stage"}),
       .run = roll_back_rotation},
      // In both, the data needs a key that the API server no longer has, so its manifest changes.
      {.name = "etcd restore",
       .prepare = after({"encryption enable", "etcd backup", "encryption disable"}),
       .replaces_objects = true},
      {.name = "etcd restore --undo",
       .prepare = after({"etcd backup", "encryption enable", "etcd restore", "encryption disable"}),
       .replaces_objects = true},
  };
}

}  // namespace

Report RewritingCommand::run_on(SimulatedCluster& cluster) const {
  return cluster.run(name.substr(0, name.find(" --")), run ? run : life_operation(name).run);
}

const std::vector<RewritingCommand>& rewriting_commands() {
  static const auto all = command_table();
  return all;
}

}  // namespace kcluster
