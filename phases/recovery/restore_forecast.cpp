#include "phases/recovery/restore_forecast.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/join.h"
#include "kubernetes/firewall.h"
#include "kubernetes/names.h"
#include "phases/apply/in_use.h"
#include "phases/apply/plan/faults.h"
#include "phases/apply/plan/planner.h"
#include "phases/apply/survey.h"
#include "phases/backup/backup_changes.h"
#include "phases/backup/own_backups.h"
#include "phases/backup/plan/fleet.h"
#include "phases/backup/remote_backup.h"
#include "phases/network/plan/fleet.h"
#include "phases/network/pod_network.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/restore/archived_cluster.h"
#include "phases/setup/send_file_sets.h"
#include "plan/machines/differences.h"
#include "plan/machines/documents.h"
#include "plan/machines/few_names.h"
#include "plan/machines/old_nodes.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {
namespace {

class Forecaster {
 public:
  Forecaster(const ClusterRecovery& recovery, const StoredData& stored,
             const ArchivedNode* archived, const ApplyRequest& request, Members& members)
      : recovery_(recovery),
        stored_(stored),
        archived_(archived),
        request_(request),
        members_(members),
        file_(members.file),
        forecast_{members.survey, {}, {}},
        survey_(forecast_.survey) {}

  RestoreForecast run(Runner& runner) && {
    survey_.leader = recovery_.machines.front();
    survey_.exists = true;
    survey_.version = file_.version();
    survey_.endpoint = file_.endpoint();
    survey_.virtual_ip = file_.virtual_ip;
    survey_.vxlan_port = file_.pod_network.vxlan_port;
    survey_.network = request_.network;
    survey_.initial_control_planes.clear();
    if (recovery_.suspends_webhooks && !file_.holds_workloads)
      survey_.suspended_webhooks.assign(stored_.webhooks.begin(), stored_.webhooks.end());
    survey_.has_stale_hold = stored_.holds_workloads && !file_.holds_workloads;
    if (recovery_.rehearsal == Rehearsal::none) take_backups_nodes();
    for (auto& machine : survey_.machines)
      if (machine.facts) restore(machine);
    take_backups_firewall();
    if (recovery_.onto_new_machine && !file_.holds_workloads && has_calico())
      note(
          "on a new machine, pods may start before Calico has set its rules: no NetworkPolicy "
          "holds until calico-node is ready there");
    if (const auto read = attempt([&] { compare_settings(); }); !read)
      note("the file's settings cannot be compared with the backup's: " + read.why);
    // If that fails, the restore goes on without timers, and says why.
    if (!attempt([&] { survey_timers(runner); })) file_.backup.reset();
    for (const auto& fault : apply_faults(file_, survey_, request_.choices))
      note(fmt::format("the file cannot be applied afterwards: {}: {}; {}", fault.name, fault.what,
                       fault.remedy));
    forecast_.plan = plan_apply(file_, survey_, request_.choices);
    return std::move(forecast_);
  }

 private:
  void take_backups_firewall() {
    const bool is_on = stored_.setting(names::pod_network, firewall::setting) == "true";
    survey_.firewall = {.is_on = is_on,
                        .is_missing = !is_on,
                        .policies_that_begin = "the backup's NetworkPolicies begin to apply"};
    for (const auto& machine : survey_.machines)
      if (is_on) survey_.firewall.nodes.insert(machine.spec.name);
  }

  void note(const std::string& difference) { forecast_.differences.push_back(difference); }

  bool has_calico() const {
    return std::ranges::any_of(stored_.objects, [](const auto& kind) {
      return kind.first.ends_with("projectcalico.org/ippools/");
    });
  }

  bool is_listed(const std::string& name) const {
    return std::ranges::count(file_.machines, name, &MachineSpec::name) > 0;
  }

  void take_backups_nodes() {
    for (const auto& [name, node] : stored_.nodes) {
      if (const auto record = stored_.setting(kMachineRecords, name); !record.empty())
        survey_.records[name] = parse_json(record);
      const auto inheritance = inheritance_of(node);
      const auto marks = inherited_marks(inheritance);
      if (!is_lost_node(name, node, recovery_, members_.survey, request_.choices.prune)) {
        survey_.nodes[name] = node.is_object() ? node : Json::object();
        if (!is_listed(name))
          note(name + " is not in the file, and stays a node; --prune would remove it");
      } else if (is_listed(name)) {
        if (!marks.empty()) survey_.inheritances[name] = inheritance;
      } else if (name == recovery_.archived_node) {
        note(name + " is not in the file, so its node is removed" +
             (marks.empty() ? ""
                            : "; " + survey_.leader + " gets what it had: " + few_names(marks)));
      } else {
        note(name + " is not in the file, so its node is removed" +
             (marks.empty() ? "" : "; no other node gets what it had: " + few_names(marks)));
      }
    }
  }

  /// The machine as it is once the cluster runs again.
  void restore(SeenMachine& machine) {
    const auto& name = machine.spec.name;
    auto& facts = *machine.facts;
    if (recovery_.onto_new_machine && recovery_.restores(name)) {
      facts.node = name;
      facts.kubelet = facts.control_plane = file_.version();
      facts.keepalived = facts.haproxy = true;
      facts.unfinished = Unfinished::none;
    } else {
      attempt([&] { preview_file_sets(file_, machine, members_.fleet.at(name)); });
      if (machine.is_member()) compare_node(machine);
    }
    if (recovery_.restores(name)) facts.same_program = true;
    if (!machine.is_member()) return;
    if (recovery_.onto_new_machine) {
      facts.server = "https://" + file_.endpoint();
      facts.balanced_servers.clear();  // the restore corrects them
    }
    // Its kubelet reports these again.
    survey_.nodes[name]["status"] = {{"nodeInfo", {{"kubeletVersion", facts.kubelet}}}};
  }

  void compare_node(const SeenMachine& machine) {
    const auto& name = machine.spec.name;
    const auto node = stored_.nodes.find(name);
    if (node == stored_.nodes.end())
      return note(name +
                  " joined after the backup: its pods are stopped, and it registers again "
                  "with only the file's labels and taints");
    if (const auto old = internal_address(node->second);
        !old.empty() && std::ranges::count(machine.facts->addresses, old) == 0)
      note(fmt::format("{} had the address {} in the backup", name, old));
  }

  Config stored_config() const {
    const auto document = [this](const std::string& map, const char* key) {
      return one_mapping(stored_.setting(map, key), "the backup's ConfigMap " + map)
          .value_or(Json::object());
    };
    const auto cluster = stored_.setting(names::kubeadm_config, "ClusterConfiguration");
    if (cluster.empty()) throw Error("its ConfigMap kubeadm-config is encrypted or missing");
    Config config;
    config.cluster = load_stored_cluster(cluster, "the backup's ClusterConfiguration");
    config.init.local_api = leader().control_plane->local_api;
    config.kubelet = document(names::kubelet_config, "kubelet");
    config.proxy = document("kube-proxy", "config.conf");
    config.proxy_given = stored_.config_maps.contains("kube-proxy");
    return config;
  }

  JoinConfiguration leader() const {
    JoinConfiguration member;
    member.node = file_.config.init.node;
    member.node.name = survey_.leader;
    member.control_plane.emplace().local_api = file_.config.init.local_api;
    member.control_plane->local_api.advertise_address =
        survey_.machine(survey_.leader).spec.address;
    return member;
  }

  /// A new machine runs the archived files, which a printed file describes better than the stored
  /// configuration does.
  Json running_settings(const Config& stored) const {
    if (archived_ == nullptr || !recovery_.onto_new_machine) return settings_of(stored);
    const auto running = attempt([&] {
      auto config = stored;
      config.init = archived_->configuration().init;
      const auto around = usual_surroundings();
      config = adopted(config, around, *archived_->files());
      const auto& command = archived_->record().kubelet_command;
      config.kubelet = with_running_flags(config, *archived_->files(), command).kubelet;
      return settings_of(config);
    });
    return running.value.value_or(settings_of(stored));
  }

  bool has_stale_endpoint(const Config& stored) const {
    if (archived_ == nullptr) return false;
    const auto& in_use = archived_->configuration().cluster.control_plane_endpoint;
    return !in_use.empty() && in_use == file_.endpoint() &&
           in_use !=
               with_port(stored.cluster.control_plane_endpoint, stored.init.local_api.bind_port);
  }

  void compare_settings() {
    auto config = stored_config();
    if (recovery_.onto_new_machine) config.cluster.kubernetes_version = file_.version();
    survey_.version = config.cluster.kubernetes_version.text();
    if (const auto& running = survey_.machine(survey_.leader).facts->control_plane;
        running != survey_.version)
      note(fmt::format("the backup is of {}, but the control plane runs {}", survey_.version,
                       running));
    // What a network's name means depends on what will run; a step for it is asked about later.
    survey_.network_due = file_.has_network_manifest() && !file_.holds_workloads &&
                          survey_.network.choice.named.empty() &&
                          network_receipt(survey_.network)["data"]["podNetwork"] !=
                              stored_.setting("kcluster-apply", "podNetwork");
    complete_from_cluster(config.cluster, file_);
    const auto before = settings_of(config);
    const auto after = requested_settings(
        before, {settings_documents(file_), "the file", {}, {}, {}}, leader(), {});
    auto after_restore = before;
    const auto not_running = setting_changes(running_settings(config), after);
    // `apply` stores what already runs as soon as it changes a setting or adds a machine.
    const bool adds_machine = std::ranges::any_of(
        survey_.machines, [](const SeenMachine& each) { return each.facts && !each.is_member(); });
    const auto changes = setting_changes(before, after);
    for (const auto& change : changes)
      if (std::ranges::count(not_running, change.key, &SettingChange::key) == 0)
        copy_setting(change.key, after, after_restore);
    if (adds_machine || !setting_changes(after_restore, after).empty())
      for (const auto& change : changes)
        survey_.settings.push_back({{"key", change.key}, {"from", change.from}, {"to", change.to}});
    survey_.stores_endpoint = adds_machine && has_stale_endpoint(config);
    if (!survey_.settings.empty()) survey_.reconfigured[survey_.leader] = {};
    for (const auto& machine : survey_.machines) {
      const auto role = machine.spec.control_plane ? NodeRole::control_plane : NodeRole::worker;
      if (machine.is_member() && affects_node(after_restore, after, role))
        survey_.reconfigured[machine.spec.name] = {
            machine.spec.control_plane ? "the components whose settings change" : "kubelet"};
    }
  }

  void survey_timers(Runner& runner) {
    survey_.has_own_backups = stored_.config_maps.contains(kOwnBackupsRecord);
    choose_default_backups(survey_, file_);
    if (!file_.backup) return;
    plan_file_backups(file_, members_.here);
    survey_backup_timers(file_, members_.here, members_.fleet, survey_);
    survey_retention(file_, members_.fleet, runner, survey_);
  }

  const ClusterRecovery& recovery_;
  const StoredData& stored_;
  const ArchivedNode* archived_;
  const ApplyRequest& request_;
  Members& members_;
  MachinesFile file_;
  RestoreForecast forecast_;
  Survey& survey_;
};

bool needs_consent(const MachineAction& action, const Survey& survey) {
  if (action.work.as<ScheduleBackups>() != nullptr)
    return survey.machine(action.machine).retention_changes;
  return !action.restarts.empty() || action.work.as<ApplySettings>() != nullptr ||
         action.work.as<ApplyPodNetwork>() != nullptr ||
         action.work.as<SwitchFirewall>() != nullptr;
}

}  // namespace

bool RestoreForecast::covers(const Survey& found, const FleetPlan& real) const {
  const auto has_key = [](const Json& settings, const Json& setting) {
    return std::any_of(settings.begin(), settings.end(),
                       [&](const Json& each) { return each.at("key") == setting.at("key"); });
  };
  for (const auto& setting : found.settings)
    if (!has_key(survey.settings, setting)) return false;
  const auto shown = plan.actions();
  return std::ranges::all_of(real.actions(), [&](const MachineAction& action) {
    return !needs_consent(action, found) ||
           std::ranges::any_of(shown, [&](const MachineAction& each) {
             return each.work.has_type_of(action.work) && each.machine == action.machine;
           });
  });
}

RestoreForecast forecast_restore(const ClusterRecovery& recovery, const StoredData& stored,
                                 const ApplyRequest& request, Members& members, Runner& runner,
                                 const ArchivedNode* archived) {
  return Forecaster(recovery, stored, archived, request, members).run(runner);
}

}  // namespace kcluster
