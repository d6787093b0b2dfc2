#include "machines/rollback.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/error.h"
#include "base/json_in.h"
#include "config/machines.h"
#include "kube/client.h"
#include "kubernetes/paths.h"
#include "kubernetes/versions.h"
#include "machines/members.h"
#include "machines/protocol.h"
#include "phases/reconfigure/cluster.h"
#include "phases/upgrade/drain.h"
#include "phases/upgrade/notes.h"
#include "plan/machines/setup.h"
#include "report/columns.h"

namespace kcluster {
namespace {

class ClusterRollback {
 public:
  ClusterRollback(const DrainChoices& choices, Members& members)
      : members_(members), maintenance_(choices, members), previous_(members.file) {
    for (const auto& machine : members.file.machines)
      status_[machine.name] = members.fleet.at(machine).query({"upgrade", "status"});
    control_planes_ = members.control_planes();
    std::ranges::stable_sort(control_planes_, std::greater(),
                             [this](const std::string& name) { return upgrade_of(name, "began"); });
    from_ = upgrade_of(control_planes_.front(), "from");
    to_ = upgrade_of(control_planes_.front(), "to");
  }

  void run() {
    std::erase_if(control_planes_, [this](const std::string& name) {
      return members_.facts(name).control_plane != to_ && !has_upgrade(name);
    });
    if (control_planes_.empty() || !Version::parse(from_))
      throw Error("there is no upgrade to roll back",
                  "see `kcluster upgrade status` on a control plane", Exit::usage);
    previous_.config.cluster.kubernetes_version = from_;
    const auto kubelets = newer_kubelets();
    members_.fleet.refuse_if_unfit(faults(kubelets));
    Rows actions;
    for (const auto& name : kubelets)
      actions.push_back({name, "drain, go back to the kubelet " + from_});
    for (const auto& name : control_planes_)
      actions.push_back({name, "roll the control plane back to " + from_});
    if (!members_.approve(
            actions,
            fmt::format("Roll back from {} to {}? etcd keeps its current data.", to_, from_)))
      return;
    maintenance_.roll(kubelets, "drain, go back to the kubelet " + from_,
                      [this](const std::string& name) { replace_kubelet(name); });
    for (const auto& name : control_planes_)
      members_.run(name, "roll the control plane back to " + from_,
                   {"upgrade", "rollback", "--yes"});
    members_.refresh_kubeconfig();
    members_.finish(
        fmt::format("the cluster runs {0} again; set `kubernetesVersion: {0}` in the file, or the "
                    "next apply upgrades it",
                    from_));
  }

 private:
  std::string upgrade_of(const std::string& name, const std::string& field) const {
    return string_in(status_.at(name), "/upgrade/" + field);
  }

  bool has_upgrade(const std::string& name) const {
    return upgrade_of(name, "to") == to_ &&
           upgrade_of(name, "state") != words_of(BegunUpgrade::State::undone);
  }

  /// Workers first.
  Members::Names newer_kubelets() {
    for (const auto& node : cluster_nodes(members_.api()))
      running_[string_in(node, "/metadata/name")] =
          string_in(node, "/status/nodeInfo/kubeletVersion");
    auto names = members_.workers();
    std::ranges::copy(members_.control_planes(), std::back_inserter(names));
    std::erase_if(names, [this](const std::string& name) {
      return running_[name] != to_ && members_.facts(name).kubelet != to_ &&
             !status_.at(name).contains("drained") && !maintenance_.is_unfinished(name);
    });
    return names;
  }

  std::vector<Finding> faults(const Members::Names& kubelets) const {
    std::vector<Finding> all;
    const auto add = [&](const std::string& name, const std::string& what,
                         const std::string& remedy) {
      all.push_back({Finding::Weight::error, name, "", what, remedy});
    };
    for (const auto& name : control_planes_) {
      if (!has_upgrade(name))
        add(name, "it joined with " + to_ + ", so it has nothing to go back to",
            "take it out of the file, apply with --prune, and add it again after the rollback");
      if (const auto blocker = string_in(status_.at(name), "/rollbackBlockedBy"); !blocker.empty())
        add(name,
            "`" + blocker +
                "` has run since the upgrade, so the certificates saved before it no longer work",
            "stay on this version");
    }
    for (const auto& [name, version] : running_)
      if (version == to_ && !status_.contains(name))
        add(name, "its kubelet is " + to_ + ", but it is not in the file", "add it");
    for (const auto& name : kubelets)
      if (!previous_.install_packages && members_.facts(name).kubelet != from_)
        add(name, "it lacks the kubelet " + from_, "install that, or set `install: packages`");
    return all;
  }

  void replace_kubelet(const std::string& name) {
    auto& remote = members_.fleet.at(name);
    auto api = members_.api(name);
    if (value_in(status_.at(name), "/drained/cordoned") == true) adopt_cordon(name, api);
    remote.run({"rm", "-f", Path(paths::upgrade) / "drain.json"});
    if (members_.facts(name).kubelet != from_) {
      remote.call("install", {{"program", members_.facts(name).program}});  // with the scripts
      remote.step("install kubelet", setup_command(previous_, "kubelet", kAgentCache));
    }
    maintenance_.hand_over(name);
    remote.step("restart the kubelet",
                {"sh", "-c", "systemctl daemon-reload && systemctl restart kubelet"});
    if (members_.survey.machine(name).spec.control_plane)
      await_static_pods({.drain = {name}}, Client(members_.control_plane(name).api()),
                        members_.here.clock);
    maintenance_.await_node(name, [this](const Json& node) -> std::optional<std::string> {
      if (string_in(node, "/status/nodeInfo/kubeletVersion") == from_) return std::nullopt;
      return "its kubelet is not " + from_ + " yet";
    });
  }

  Members& members_;
  Maintenance maintenance_;
  MachinesFile previous_;
  std::map<std::string, Json> status_;
  std::map<std::string, std::string> running_;  ///< the kubelet of each Node
  Members::Names control_planes_;               ///< the one that was upgraded last comes first
  std::string from_, to_;
};

}  // namespace

void roll_back_cluster(const DrainChoices& choices, Members& members) {
  ClusterRollback(choices, members).run();
}

}  // namespace kcluster
