#include "plan/machines/node_commands.h"

#include <set>

#include "base/text.h"
#include "config/duration.h"
#include "plan/machines/documents.h"
#include "plan/machines/recovery.h"
#include "plan/reset/plan.h"
#include "plan/restore/receipt.h"

namespace kcluster::node_command {
namespace {

NodeCommand with_input(Words words, std::string input, bool prints_json = false) {
  return {std::move(words), std::make_shared<const Secret>(std::move(input)), prints_json};
}

NodeCommand printing_json(Words words) { return {std::move(words), {}, true}; }

Words appended(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

Words flag_if(bool wanted, const std::string& flag) { return wanted ? Words{flag} : Words{}; }

Words option_if_set(const std::string& flag, const std::string& value) {
  return flag_if(!value.empty(), flag + "=" + value);
}

NodeCommand upgrade_with(const Words& first, const MachinesFile& file) {
  auto words = appended({"upgrade"}, first);
  const auto& settings = file.config.init;
  for (const auto& check : settings.node.ignore_preflight_errors)
    words.push_back("--ignore-preflight-errors=" + check);
  return {appended(words, option_if_set("--patches", settings.patches_directory))};
}

Words final_version(const MachinesFile& file, const std::string& step) {
  return flag_if(step != file.version(), "--final-version=" + file.version());
}

NodeCommand preflight_with(Words words, const MachinesFile& file, const Words& fixed) {
  words.insert(words.end(), {"--dry-run", "--final-version=" + file.version()});
  for (const auto& check : std::set(fixed.begin(), fixed.end()))
    if (!file.ignores(check)) words.push_back("--ignore-preflight-errors=" + check);
  return upgrade_with(words, file);
}

NodeCommand reconfigure_with(Words words, const MachinesFile& file, const std::string& files,
                             StaleSettings stale, bool prints_json) {
  words.insert(words.end(),
               {"--config=-", stale == StaleSettings::kept ? "--stale=keep" : "--stale=replace"});
  return with_input(appended(words, option_if_set("--files", files)), settings_documents(file),
                    prints_json);
}

Words rotation_with(const RotationChoices& choices, const Words& more) {
  return appended({"certs", "rotate-ca", "--yes", "--timeout=" + choices.timeout}, more);
}

/// The backup's SHA-256 is in the restore file.
Words sent_backup(const Words& destroyed, const std::string& path = kSentBackup) {
  return appended({path, "--skip-hash-check"},
                  option_if_set("--destroyed", kcluster::join(destroyed, ",")));
}

Words restore_step(const char* step) {
  return {"etcd", "restore", step, "--plan", kSentRestoreFile};
}

}  // namespace

NodeCommand dry_run(NodeCommand command) {
  command.words.emplace_back("--dry-run");
  return command;
}

NodeCommand status() { return printing_json({"status"}); }
NodeCommand doctor() { return printing_json({"doctor"}); }
NodeCommand history() { return printing_json({"history"}); }
NodeCommand etcd_members() { return printing_json({"etcd", "members"}); }
NodeCommand etcd_status() { return printing_json({"etcd", "status"}); }
NodeCommand settings_status() { return printing_json({"reconfigure", "status"}); }
NodeCommand encryption_status() { return printing_json({"encryption", "status"}); }
NodeCommand certificate_dates() { return printing_json({"certs", "check-expiration"}); }
NodeCommand config_diff() { return printing_json({"config", "diff"}); }
NodeCommand audit(bool only_failed) {
  return printing_json(appended({"audit"}, flag_if(only_failed, "--failed")));
}
NodeCommand upgrade_status() { return printing_json({"upgrade", "status"}); }

NodeCommand preflight(const MachinesFile& file, const MachineSpec& machine) {
  return with_input({"preflight", "--config=-"}, init_documents(file, machine), true);
}

NodeCommand join_preflight(const MachinesFile& file, const MachineSpec& machine) {
  return with_input({"join", "phase", "preflight", "node", "--config=-"},
                    join_document(file, machine, nullptr));
}

NodeCommand pull_images(const Words& images, const MachinesFile& file, const MachineSpec& machine) {
  Words words{"config", "images", "pull", "--config=-"};
  for (const auto& image : images) words.push_back("--image=" + image);
  return with_input(words, init_documents(file, machine));
}

NodeCommand init(const MachinesFile& file, const MachineSpec& machine, const Words& together,
                 std::optional<bool> firewall) {
  auto words = appended(
      {"init", "--config=-", "--skip-token-print"},
      option_if_set("--pod-network", file.has_bridge() ? file.pod_network.names().front() : ""));
  if (const auto offload = file.pod_network.tunnel_offload)
    words.push_back(std::string("--tunnel-checksum-offload=") + (*offload ? "true" : "false"));
  if (firewall)
    words.push_back(std::string("--network-policies=") + (*firewall ? "true" : "false"));
  words = appended(words, option_if_set("--virtual-ip", file.virtual_ip));
  words = appended(words, flag_if(file.has_api_balancer(), "--api-balancer"));
  words = appended(words, option_if_set("--initial-control-planes", kcluster::join(together, ",")));
  return with_input(words, init_documents(file, machine));
}

NodeCommand init_phase(const std::string& phase, const MachinesFile& file,
                       const MachineSpec& machine) {
  return with_input(split("init phase " + phase + " --config=-", ' '),
                    init_documents(file, machine));
}

NodeCommand invite(bool control_planes) {
  return printing_json(
      appended({"join-command", "--ttl=2h"}, flag_if(control_planes, "--control-plane")));
}

NodeCommand join(const MachinesFile& file, const MachineSpec& machine, const Json& invitation) {
  return with_input({"join", "--config=-"}, join_document(file, machine, invitation));
}

NodeCommand install_pod_network() { return {{"pod-network", "install"}}; }

NodeCommand leave_pod_network() { return {{"pod-network", "remove", "--stop-pods"}}; }

NodeCommand install_api_balancer(const Words& servers) {
  return {appended({"api-balancer", "install"}, servers)};
}

NodeCommand remove_etcd_member(const std::string& name) {
  return {{"etcd", "remove-member", name}};
}

NodeCommand remove_node(const DrainPlan& drain) {
  return {appended({"node", "remove", drain.node, "--timeout=" + duration_text(drain.limit),
                    "--workload-timeout=" + duration_text(drain.workload_limit)},
                   flag_if(drain.is_forced(), "--force"))};
}

NodeCommand reset(const ResetChoices& choices) {
  const auto words = appended({"reset", "--force", "--allow-quorum-loss", "--clean-backups"},
                              flag_if(choices.clean_network, "--clean-network"));
  return {appended(words, flag_if(choices.clean_passwords, "--clean-passwords"))};
}

NodeCommand reset_preflight() {
  return dry_run({{"reset", "phase", "preflight", "--force", "--allow-quorum-loss"}});
}

NodeCommand plan_settings(const MachinesFile& file, const std::string& files, StaleSettings stale) {
  return reconfigure_with({"reconfigure", "plan"}, file, files, stale, true);
}

NodeCommand apply_settings(const MachinesFile& file, const std::string& files,
                           StaleSettings stale) {
  return reconfigure_with({"reconfigure", "apply", "--yes"}, file, files, stale, false);
}

NodeCommand follow_settings(const std::string& files) {
  return {appended({"reconfigure", "node", "--stale=keep"}, option_if_set("--files", files))};
}

NodeCommand upgrade_etcd(const std::string& tag) {
  return {
      appended({"reconfigure", "node", "--stale=keep"}, option_if_set("--etcd-image-tag", tag))};
}

NodeCommand move_node(const std::string& address) {
  return {{"reconfigure", "address", address, "--yes"}};
}

NodeCommand follow_cluster(const std::string& endpoint) {
  return {{"reconfigure", "address", "--yes", "--endpoint=" + endpoint}};
}

NodeCommand set_endpoint(const MachinesFile& file, const MachineSpec& machine) {
  if (file.has_api_balancer()) return {{"reconfigure", "endpoint", "--api-balancer"}};
  const bool shares = machine.control_plane && !file.virtual_ip.empty();
  return {
      {"reconfigure", "endpoint", shares ? "--virtual-ip=" + file.virtual_ip : file.endpoint()}};
}

NodeCommand upgrade_cluster(const MachinesFile& file, const std::string& version) {
  return upgrade_with(appended({"apply", version, "--yes"}, final_version(file, version)), file);
}

NodeCommand upgrade_node(const MachinesFile& file, const std::string& version) {
  return upgrade_with(appended({"node"}, final_version(file, version)), file);
}

NodeCommand deferring_addons(NodeCommand upgrade) {
  upgrade.words.emplace_back("--defer-addons");
  return upgrade;
}

NodeCommand upgrade_phase(const std::string& phase, const MachinesFile& file,
                          const std::string& version) {
  return upgrade_with(appended(split("node phase " + phase, ' '), final_version(file, version)),
                      file);
}

NodeCommand upgrade_preflight(const MachinesFile& file, const std::string& version,
                              const Words& fixed) {
  return preflight_with({"apply", "phase", "preflight", version, "--yes"}, file, fixed);
}

NodeCommand upgrade_node_preflight(const MachinesFile& file, const Words& fixed) {
  return preflight_with({"node", "phase", "preflight"}, file, fixed);
}

NodeCommand kubelet_preflight(const MachinesFile& file, const std::string& version,
                              const Words& ignored) {
  Words words{"preflight", "--next-kubelet=" + version};
  for (const auto& check : appended(file.config.init.node.ignore_preflight_errors, ignored))
    words.push_back("--ignore-preflight-errors=" + check);
  return {words};
}

/// The executor has drained the node, and waits for its workloads.
NodeCommand upgrade_drained_node(const MachinesFile& file, const std::string& crio) {
  return upgrade_with(appended({"node", "--drain", "--already-drained", "--workload-timeout=0"},
                               option_if_set("--cri-o", crio)),
                      file);
}

NodeCommand restart_kubelet(const std::string& crio) {
  return {appended({"upgrade", "rollback", "--restart-kubelet"}, option_if_set("--cri-o", crio))};
}

NodeCommand roll_back_upgrade() { return {{"upgrade", "rollback", "--yes"}}; }

NodeCommand renew_certificates(const Words& arguments) {
  return printing_json(appended({"certs", "renew"}, arguments));
}

NodeCommand install_monitor(const Secret& settings, bool sends_test_message) {
  return with_input(appended({"status", "--monitor", "--install-timer", "--monitor-settings=-"},
                             flag_if(sends_test_message, "--test-message")),
                    settings.reveal());
}

NodeCommand remove_monitor() { return {{"status", "--monitor", "--remove-timer"}}; }

NodeCommand uncordon_at_boot() { return {{"recover", "--uncordon", "--at-boot"}}; }

NodeCommand renewal_timer(bool wanted) {
  return {{"certs", "renew", "all", wanted ? "--install-timer" : "--remove-timer"}};
}

NodeCommand approve_serving() { return {{"certs", "approve-serving"}}; }
NodeCommand approval_timer() { return {{"certs", "approve-serving", "--install-timer"}}; }

NodeCommand volume_timer(bool wanted) {
  return {{"expire-volumes", wanted ? "--install-timer" : "--remove-timer"}};
}

NodeCommand recover_control_plane(const MachinesFile& file, const MachineSpec& machine) {
  return with_input({"certs", "recover", "--config=-"}, init_documents(file, machine), true);
}

NodeCommand recover_worker(const MachinesFile& file, const MachineSpec& machine,
                           const Json& invitation) {
  return with_input({"certs", "recover", "--join-config=-"},
                    join_document(file, machine, invitation));
}

NodeCommand rotation_status() { return printing_json({"certs", "rotate-ca", "--status"}); }

NodeCommand lead_rotation(const RotationChoices& choices) {
  auto words = rotation_with(choices, choices.parts);
  for (const auto& [wanted, flag] :
       {std::pair{choices.restart_workloads || !choices.ignore_workloads, "--restart-workloads"},
        {choices.ignore_workloads, "--ignore-workloads"},
        {choices.rollback, "--rollback"},
        {choices.compromised, "--compromised"}})
    if (wanted) words.emplace_back(flag);
  return printing_json(words);
}

NodeCommand follow_rotation(const RotationChoices& choices, const std::string& handover) {
  return printing_json(rotation_with(choices, option_if_set("--from", handover)));
}

NodeCommand change_encryption(const std::string& change, const std::string& provider) {
  return printing_json(appended({"encryption", change}, option_if_set("--provider", provider)));
}

NodeCommand take_backup(const std::string& path, const Words& flags, const Secret& key) {
  return with_input(appended({"etcd", "backup", path}, flags), key.reveal(), true);
}

NodeCommand install_backup_timer(Words arguments, const std::string& schedule) {
  return {appended(std::move(arguments), {"--install-timer", "--schedule=" + schedule})};
}

NodeCommand remove_backup_timer() { return {{"etcd", "backup", "--remove-timer"}}; }

NodeCommand try_restore(const ClusterRecovery& recovery, const std::string& backup,
                        bool another_cluster) {
  const auto others = appended(recovery.left_out, member_names(recovery.spec.members));
  return dry_run(
      {appended(appended({"etcd", "restore", "--bump-revision=0"}, sent_backup(others, backup)),
                flag_if(another_cluster, "--another-cluster"))});
}

NodeCommand stop_for_restore() { return {restore_step("stop")}; }

/// The stage before has ended on every machine, which is what the receipts say.
NodeCommand build_data(const ClusterRecovery& recovery, bool undo) {
  auto words = appended(restore_step("build"), undo ? Words{"--undo", "--discard-writes"}
                                                    : sent_backup(recovery.left_out));
  for (const auto& member : member_names(recovery.spec.members))
    words.push_back("--receipt=" + restore_receipt(recovery.spec, member, RestoreStep::stopped));
  return {words};
}

NodeCommand start_restored(const ClusterRecovery& recovery, bool keep_tokens) {
  return {appended(appended(restore_step("start"), flag_if(keep_tokens, "--keep-tokens")),
                   flag_if(recovery.suspends_webhooks, "--suspend-webhooks"))};
}

/// Only the first holds the virtual IP, until all of them run.
NodeCommand restore_onto_new_machine(const ClusterRecovery& recovery, const MachinesFile& file,
                                     const MachineSpec& machine) {
  auto words = appended({"etcd", "restore", kSentBackup, "--pki", "--config=-"},
                        flag_if(recovery.suspends_webhooks, "--suspend-webhooks"));
  words = appended(words, rehearsal_flags(recovery.rehearsal));
  words.push_back(recovery.machines.size() > 1
                      ? std::string("--plan=") + kSentRestoreFile
                      : "--bump-revision=" + std::to_string(recovery.spec.bump));
  if (!file.virtual_ip.empty())
    words.push_back((machine.name == recovery.machines.front() ? "--virtual-ip="
                                                               : "--control-plane-endpoint=") +
                    file.virtual_ip);
  else if (!file.endpoint().empty())
    words.push_back("--control-plane-endpoint=" + file.config.cluster.control_plane_endpoint);
  return with_input(words, node_document(file, machine));
}

NodeCommand try_restore_onto_new_machine(const MachinesFile& file, const MachineSpec& machine,
                                         const std::string& backup) {
  const Words words{"etcd",
                    "restore",
                    backup,
                    "--pki",
                    "--config=-",
                    "--bump-revision=0",
                    "--ignore-preflight-errors=all"};
  return dry_run(
      with_input(appended(words, option_if_set("--control-plane-endpoint", file.endpoint())),
                 node_document(file, machine)));
}

NodeCommand hook(const UserProgram& program, const std::string& action, const Json& facts) {
  const Json request{{"name", program.name},
                     {"run", program.run},
                     {"undo", program.undo},
                     {"seconds", std::chrono::ceil<std::chrono::seconds>(program.timeout).count()},
                     {"retry", program.retry},
                     {"action", action},
                     {"facts", facts}};
  return with_input({"agent", "--hook=-"}, request.dump());
}

}  // namespace kcluster::node_command
