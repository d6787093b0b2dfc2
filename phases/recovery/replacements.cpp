#include "phases/recovery/replacements.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "phases/backup/replacement/plan.h"
#include "phases/restore/archived_cluster.h"
#include "phases/restore/isolate.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

NewMachine as_new_machine(const SeenMachine& seen, const ClusterRecovery& recovery,
                          const MachinesFile& file) {
  NewMachine machine{seen.spec.name, seen.spec.address, seen.facts->addresses};
  if (const auto init = file.documents.find("InitConfiguration");
      init != file.documents.end() &&
      !value_in(init->second, "/localAPIEndpoint/bindPort").is_null())
    machine.port = file.config.init.local_api.bind_port;
  machine.endpoint = file.endpoint();
  if (recovery.machines.size() > 1) machine.members = parse_members(recovery.spec.members);
  machine.is_copy = recovery.rehearsal != Rehearsal::none;
  machine.cri_socket = file.config.init.node.cri_socket;
  machine.kubelet_args = file.config.init.node.kubelet_extra_args;
  machine.has_managed_registries = !file.setup.registries.empty();
  machine.is_managed = [](const Path&) { return true; };
  return machine;
}

void add_once(const std::string& sentence, std::vector<std::string>& all) {
  if (std::ranges::count(all, sentence) == 0) all.push_back(sentence);
}

}  // namespace

Replacements plan_replacements(const ArchivedNode& archived, const ClusterRecovery& recovery,
                               const Members& members) {
  Replacements all;
  all.needs_trial = archived.configuration().cluster.external_etcd.has_value();
  for (const auto& name : recovery.machines) {
    const auto& seen = members.survey.machine(name);
    MemoryFiles files;
    for (const auto& file : files_set(members.file, seen.spec).files)
      files.write(file.path, file.content->reveal(), {file.mode, Secrecy::secret});
    const auto plan = attempt([&] {
      return plan_replacement(archived, as_new_machine(seen, recovery, members.file), files,
                              members.here.clock.now());
    });
    all.needs_trial = all.needs_trial || !plan;
    if (!plan) continue;
    for (const auto& change : plan->changes) all.differences.push_back(name + ": " + change);
    for (const auto& gap : plan->gaps) add_once(gap, all.gaps);
    const auto config = with_running_flags(archived.configuration(), *plan->result, {});
    if (all.foreign_etcd.empty())
      all.foreign_etcd = foreign_etcd_fault(config.cluster, seen.spec.address);
  }
  return all;
}

std::string difference_of_joining(const ArchivedNode& archived, const ClusterRecovery& recovery,
                                  const Members& members) {
  auto joining = members.survey.control_planes();
  std::erase_if(joining, [&](const std::string& name) { return recovery.restores(name); });
  const auto lacking = lacking_after_join(archived, members.file.config.cluster);
  if (joining.empty() || lacking.empty()) return "";
  return fmt::format(
      "{} will join with the file's configuration, and so differ from the archived "
      "control plane in: {}",
      join(joining, " and "), join(lacking, ", "));
}

void fit_recovery_to(const ArchivedNode& archived, const Members& members,
                     ClusterRecovery& recovery) {
  const auto& old = archived.configuration();
  auto planned = parse_members(recovery.spec.members);
  std::vector<std::string> entries;
  for (auto& member : planned) {
    member.peer_url = peer_url_at(archived, members.survey.machine(member.name).spec.address);
    entries.push_back(member.name + "=" + member.peer_url);
  }
  recovery.spec.members = join(entries, ",");
  if (old.cluster.external_etcd) recovery.left_out.clear();
  if (recovery.rehearsal != Rehearsal::none) return;
  recovery.archived_node = old.init.node.name;
  const auto& hosts = archived.record().hosts;
  const auto line = hosts.find(split_host_port(members.file.endpoint().empty()
                                                   ? old.cluster.control_plane_endpoint
                                                   : members.file.endpoint())
                                   .host);
  if (line == hosts.end()) return;
  // A control plane may have resolved the endpoint to its own loopback address.
  const auto& old_address = old.init.local_api.advertise_address;
  const bool is_node = line->second == old_address || is_loopback_host(line->second);
  recovery.endpoint_host = {
      line->first, is_node ? successor_address(archived, {.members = planned}) : line->second,
      is_node ? old_address : ""};
}

}  // namespace kcluster
