#include "plan/machines/recovery.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "config/machines.h"
#include "config/syntax.h"
#include "kubernetes/nodes.h"
#include "plan/machines/together.h"
#include "plan/pods/etcd.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

constexpr const char* kStages[] = {"stop", "build",     "start",      "nodes",      "join",
                                   "done", "undo-stop", "undo-build", "undo-start", "undo-nodes"};

constexpr const char* kRehearsals[] = {"", "workloads-held", "workloads-started"};

Rehearsal rehearsal_in(const Json& root) {
  const auto* found = std::ranges::find(kRehearsals, string_in(root, "/rehearsal"));
  return found == std::end(kRehearsals) ? Rehearsal::workloads_held
                                        : static_cast<Rehearsal>(found - std::begin(kRehearsals));
}

std::vector<std::string> texts_in(const Json& root, const char* pointer) {
  std::vector<std::string> texts;
  for (const auto& each : list_in(root, pointer)) texts.push_back(string_in(each, ""));
  return texts;
}

HostsEntry parse_hosts_entry(const Json& root) {
  HostsEntry entry{string_in(root, "/name"), string_in(root, "/address"),
                   string_in(root, "/lostAddress")};
  return is_dns_subdomain(entry.name) && parse_ip(entry.address) ? entry : HostsEntry{};
}

std::optional<ClusterRecovery> parse_recovery(const std::string& text) {
  const auto root = parse_json(text);
  const auto* stage = std::ranges::find(kStages, string_in(root, "/stage"));
  if (value_in(root, "/version") != 1 || stage == std::end(kStages) ||
      list_in(root, "/machines").empty())
    return std::nullopt;
  const auto spec =
      attempt([&] { return parse_restore_spec(value_in(root, "/spec").dump(), kRecoveryJournal); });
  if (!spec) return std::nullopt;
  const auto& began = value_in(root, "/began");
  return ClusterRecovery{string_in(root, "/asked"),
                         string_in(root, "/backup"),
                         *spec,
                         texts_in(root, "/machines"),
                         texts_in(root, "/leftOut"),
                         value_in(root, "/ontoNewMachine") == true,
                         value_in(root, "/undoable") == true,
                         static_cast<ClusterRecovery::Stage>(stage - std::begin(kStages)),
                         value_in(root, "/suspendsWebhooks") == true,
                         rehearsal_in(root),
                         began.is_number_integer() ? began.get<std::int64_t>() : 0,
                         string_in(root, "/archivedNode"),
                         parse_hosts_entry(value_in(root, "/endpointHost"))};
}

Finding loss(const std::string& subject, const std::string& what, const std::string& remedy) {
  return {Finding::Weight::error, subject, "", what, remedy, kAboutLoss};
}

std::string restore_command(const MachinesFile& file) {
  return file.command("etcd restore") +
         (file.backup && !file.backup->destination.empty() ? "" : " BACKUP");
}

std::optional<Finding> lost_member(const MachinesFile& file, const Survey& survey,
                                   const std::string& name) {
  const auto apply = file.command("apply");
  if (std::ranges::count(file.machines, name, &MachineSpec::name) == 0)
    return loss(name, "its etcd member does not respond, and it is not in the file",
                "if it is gone for good: " + apply + " --prune");
  const auto& machine = survey.machine(name);
  if (machine.is_member()) return std::nullopt;  // it is there, and doctor can say more
  if (machine.facts && machine.facts->unfinished != Unfinished::none) return std::nullopt;
  return loss(
      name,
      machine.facts ? "it was reinstalled or replaced, and etcd still lists its member"
                    : "neither the machine nor its etcd member responds",
      (machine.facts
           ? ""
           : "start it; if it is lost, reinstall it or give its line a new address, then: ") +
          apply + " --replace " + name);
}

/// Those that start from the archive, the leader first.
std::vector<std::string> new_control_planes(const Survey& survey) {
  std::vector<std::string> names{survey.leader};
  for (const auto& machine : survey.machines)
    if (machine.spec.control_plane && machine.facts && machine.spec.name != survey.leader)
      names.push_back(machine.spec.name);
  if (names.size() < kFewestTogether) names.resize(1);
  return names;
}

}  // namespace

bool ClusterRecovery::restores(const std::string& machine) const {
  return std::ranges::count(machines, machine) > 0;
}

std::string recovery_stage_name(ClusterRecovery::Stage stage) {
  return kStages[static_cast<int>(stage)];
}

ClusterRecovery::Stage recovery_stage_named(const std::string& name) {
  return static_cast<ClusterRecovery::Stage>(std::ranges::find(kStages, name) -
                                             std::begin(kStages));
}

std::string recovery_text(const ClusterRecovery& recovery) {
  Json root{{"kind", "kcluster-recovery"},    {"version", 1},
            {"asked", recovery.asked},        {"backup", recovery.backup},
            {"spec", to_json(recovery.spec)}, {"machines", recovery.machines},
            {"leftOut", recovery.left_out},   {"ontoNewMachine", recovery.onto_new_machine},
            {"undoable", recovery.undoable},  {"stage", recovery_stage_name(recovery.stage)}};
  root.update({{"suspendsWebhooks", recovery.suspends_webhooks},
               {"rehearsal", kRehearsals[static_cast<int>(recovery.rehearsal)]},
               {"began", recovery.began},
               {"archivedNode", recovery.archived_node}});
  if (const auto& host = recovery.endpoint_host; !host.name.empty())
    root["endpointHost"] = {
        {"name", host.name}, {"address", host.address}, {"lostAddress", host.lost_address}};
  return root.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

bool is_rehearsal(const std::string& journal) {
  return rehearsal_in(parse_json(journal)) != Rehearsal::none;
}

std::vector<std::string> rehearsal_flags(Rehearsal rehearsal) {
  if (rehearsal == Rehearsal::none) return {};
  if (rehearsal == Rehearsal::workloads_held) return {"--rehearsal"};
  return {"--rehearsal", "--start-workloads"};
}

void adapt_to_rehearsal(Rehearsal rehearsal, MachinesFile& file) {
  if (rehearsal == Rehearsal::none) return;
  file.backup.reset();
  file.enables_backups = false;
  file.notify.reset();       // its heartbeat would stand in for the original's
  file.setup.hooks.clear();  // they may work on the original's balancers and storage
  file.virtual_ip.clear();
  file.holds_workloads = rehearsal == Rehearsal::workloads_held;
  const auto own = host_port(file.machines.front().address, file.config.init.local_api.bind_port);
  file.config.cluster.control_plane_endpoint = own;
  file.documents["ClusterConfiguration"]["controlPlaneEndpoint"] = own;
}

std::optional<ClusterRecovery> last_recovery(const Survey& survey) {
  std::optional<ClusterRecovery> last;
  for (const auto& machine : survey.machines) {
    const auto own = machine.facts ? parse_recovery(machine.facts->recovery) : std::nullopt;
    if (own && (!last || std::tie(own->spec.id, own->stage) > std::tie(last->spec.id, last->stage)))
      last = own;
  }
  return last;
}

std::optional<Finding> unreadable_recovery_fault(const Survey& survey) {
  for (const auto& machine : survey.machines)
    if (machine.facts && !machine.facts->recovery.empty() &&
        !parse_recovery(machine.facts->recovery))
      return loss(machine.spec.name,
                  fmt::format("{} on {} is damaged, or from a newer kcluster; a restore may be "
                              "unfinished",
                              kRecoveryJournal, machine.spec.name),
                  "use that newer kcluster; if there is none, delete the file there");
  return std::nullopt;
}

std::optional<Finding> open_recovery_fault(const MachinesFile& file, const Survey& survey) {
  if (auto unreadable = unreadable_recovery_fault(survey)) return unreadable;
  const auto recovery = last_recovery(survey);
  if (!recovery || !recovery->is_restoring()) return std::nullopt;
  auto again = recovery->is_undoing() ? "--undo --discard-writes" : shell_word(recovery->asked);
  for (const auto& flag : rehearsal_flags(recovery->rehearsal)) again += " " + flag;
  return loss(
      "restore",
      fmt::format("{} of {} was interrupted",
                  recovery->is_undoing() ? "undoing the restore" : "the restore", recovery->backup),
      "to complete it: " + file.command("etcd restore") + " " + again);
}

void refuse_open_recovery(const MachinesFile& file, const Survey& survey) {
  if (const auto fault = open_recovery_fault(file, survey))
    throw Error(fault->what, fault->remedy, Exit::preflight);
}

std::vector<std::string> surviving_control_planes(const Survey& survey) {
  std::vector<std::string> names;
  for (const auto& machine : survey.machines)
    if (machine.spec.control_plane && machine.is_member())
      names.insert(machine.spec.name == survey.leader ? names.begin() : names.end(),
                   machine.spec.name);
  return names;
}

ClusterRecovery plan_recovery(const Survey& survey, const std::set<std::string>& members,
                              std::size_t previous) {
  ClusterRecovery recovery{.machines = surviving_control_planes(survey)};
  recovery.undoable = 2 * recovery.machines.size() > previous;
  std::vector<std::string> restored;
  for (const auto& name : recovery.machines)
    restored.push_back(survey.machine(name).facts->etcd_member);
  if (restored.empty()) {
    recovery.onto_new_machine = true;
    recovery.machines = new_control_planes(survey);
    for (const auto& name : recovery.machines)
      restored.push_back(name + "=" + etcd_peer_url(survey.machine(name).spec.address));
  }
  recovery.spec.members = join(restored, ",");
  const auto staying = member_names(recovery.spec.members);
  for (const auto& name : members)
    if (std::ranges::count(staying, name) == 0) recovery.left_out.push_back(name);
  return recovery;
}

bool is_lost_node(const std::string& name, const Json& node, const ClusterRecovery& recovery,
                  const Survey& survey, bool prune) {
  if (recovery.restores(name)) return false;
  for (const auto& machine : survey.machines)
    if (machine.spec.name == name) return machine.facts && !machine.is_member();
  return prune || is_control_plane_node(node);
}

std::optional<Finding> blank_machines_fault(const MachinesFile& file, const Survey& survey) {
  const auto is_blank = [](const SeenMachine& each) {
    return each.facts ? !each.is_member() && each.facts->unfinished == Unfinished::none
                      : !each.spec.control_plane;
  };
  if (!file.backup || file.backup->destination.empty() ||
      !std::ranges::all_of(survey.machines, is_blank))
    return std::nullopt;
  return loss("machines", "none of them has a cluster",
              fmt::format("to bring back the cluster of {}: {}; to create an empty one: {}",
                          file.backup->destination, restore_command(file), file.command("apply")));
}

bool can_continue(const ClusterRecovery& recovery, const Survey& survey) {
  return std::ranges::all_of(recovery.machines, [&](const std::string& name) {
    return std::ranges::any_of(survey.machines, [&](const SeenMachine& each) {
      return each.spec.name == name && each.spec.control_plane && each.facts &&
             (each.is_member() || (recovery.onto_new_machine && !each.facts->recovery.empty()));
    });
  });
}

std::optional<Finding> diagnose_loss(const MachinesFile& file, const Survey& survey,
                                     const std::vector<std::string>& unresponsive_members,
                                     bool has_quorum, bool backup_is_newer) {
  if (auto fault = open_recovery_fault(file, survey)) return fault;
  if (surviving_control_planes(survey).empty()) {
    if (std::ranges::none_of(survey.machines, &SeenMachine::is_member)) return std::nullopt;
    return loss("control planes", "none that can be reached has the cluster",
                "if they are lost, reinstall them or give their lines new addresses, then: " +
                    restore_command(file));
  }
  if (!has_quorum) {
    std::vector<std::string> unreachable;
    for (const auto& machine : survey.machines)
      if (machine.spec.control_plane && !machine.facts) unreachable.push_back(machine.spec.name);
    return loss(
        "etcd",
        "it has no quorum; these members do not respond: " + join(unresponsive_members, ", "),
        "start them; if they are lost for good" +
            (backup_is_newer ? ", restore the newest backup, which has newer data than the members "
                               "that are left: " +
                                   file.command("etcd restore")
                             : ": " + file.command("etcd restore") + " --from-member") +
            (unreachable.empty() ? "" : " --destroyed " + join(unreachable, ",")));
  }
  for (const auto& name : unresponsive_members)
    if (auto fault = lost_member(file, survey, name)) return fault;
  return std::nullopt;
}

}  // namespace kcluster
