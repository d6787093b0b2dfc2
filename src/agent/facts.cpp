#include "agent/facts.h"

#include <fmt/format.h>

#include <utility>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/platform.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/join_command.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kube/node_network.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/package_sources.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "kubernetes/systems.h"
#include "kubernetes/versions.h"
#include "manifest/static_pod.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "node/timer_unit.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "observe/reboot.h"
#include "observe/reset.h"
#include "observe/services.h"
#include "phases/backup/backup_timer.h"
#include "phases/certs/handover.h"
#include "phases/certs/recover_kubelet.h"
#include "phases/images/skopeo.h"
#include "phases/init/together.h"
#include "phases/monitor/timer.h"
#include "phases/network/bridge.h"
#include "phases/overview/metrics.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/journal.h"
#include "phases/restore/table.h"
#include "phases/setup/write_file_set.h"
#include "phases/upgrade/crio.h"
#include "phases/upgrade/drain.h"
#include "phases/upgrade/notes.h"
#include "pki/digest.h"
#include "plan/machines/recovery.h"
#include "plan/network_release.h"
#include "plan/pods/mounts.h"
#include "workflow/journal.h"

namespace kcluster {
namespace {

/// Of `reconfigure node --etcd-image-tag`, or its rollback. New settings also change an object.
bool has_open_etcd_upgrade(const Files& files) {
  const auto journal = attempt([&] { return read_change(files); }).value.value_or(std::nullopt);
  if (!journal || journal->finished) return false;
  const auto& change = journal->change;
  return change.command.ends_with("reconfigure node") && change.objects.empty() &&
         change.writes(manifest_path("etcd"));
}

Unfinished unfinished_command(const Files& files) {
  for (const auto command : {Journaled::init, Journaled::join})
    if (const auto journal = read_journal(files, command); journal && !journal->finished)
      return command == Journaled::init ? Unfinished::init : Unfinished::join;
  if (const auto upgrade = read_upgrade(files);
      upgrade && upgrade->state == BegunUpgrade::State::open)
    return upgrade->saved.choices.whole ? Unfinished::upgrade_apply : Unfinished::upgrade_node;
  if (has_open_etcd_upgrade(files)) return Unfinished::upgrade_etcd;
  return read_drained(files) ? Unfinished::drain : Unfinished::none;
}

BackupTimerState observe_backup_timer_files(const Files& files) {
  const auto unit = [&](const char* kind) {
    return files.read(fmt::format("{}/{}.{}", paths::systemd_units, etcd_backup_timer, kind))
        .value_or("");
  };
  BackupTimerState state{unit("service"), unit("timer"), {}};
  for (const auto& name : files.list(kBackupTimerFiles).value_or(std::vector<std::string>{}))
    state.checksums[name] = hex(sha256(files.read(kBackupTimerFiles / name).value_or("")));
  return state;
}

void observe_member(const Files& files, MachineFacts& facts) {
  const auto kubelet = kubelet_identity(files, {});
  facts.node = kubelet.node;
  facts.cas = pins_of(kubelet.authorities, paths::kubelet_conf);
  facts.server = kubelet.server;
  facts.kubelet_socket = kubelet_socket(files);
  const auto server = manifest_pod(files, "kube-apiserver");
  if (server.is_null()) return;
  const auto image = string_in(pod_container(server, "kube-apiserver"), "/image");
  const auto version = Version::parse(image_tag(image));
  facts.control_plane = version ? version->text() : image;
  facts.server = read_kubeconfig(paths::admin_conf, files).server;
  const auto command = pod_command(server, "kube-apiserver").value_or(std::vector<std::string>{});
  facts.advertise_address = flag_value(command, flag_names::advertise_address).value_or("");
  if (const auto etcd = attempt([&] { return manifest_pod(files, "etcd"); });
      etcd && !etcd->is_null())
    facts.etcd_image = pod_image(*etcd, "etcd");
}

std::vector<std::string> changing_cas(const Files& files) {
  const auto path = kHandoverFolder / "worker.json";
  const auto pins = attempt([&] {
    const auto parts = read_handover(path, files).made.rotation.parts;
    if (!parts.contains("cluster")) return std::vector<std::string>{};
    return pins_of(parts.at("cluster").from + parts.at("cluster").to, path);
  });
  return pins.value.value_or(std::vector<std::string>{});
}

void observe_restores(const Files& files, MachineFacts& facts) {
  if (const auto pod = attempt([&] { return observe_etcd_pod(files); }); pod && *pod)
    facts.etcd_member = (*pod)->name + "=" + (*pod)->peer_url;
  if (const auto begun = attempt([&] { return read_begun_restore(files); }); begun && *begun) {
    facts.restore = (*begun)->spec.id;
    facts.restore_finished = (*begun)->state == BegunRestore::State::finished;
  }
  facts.recovery = files.read(kRecoveryJournal).value_or("");
}

/// A build's date is that of its commit. nullopt: it was not built from a checkout.
std::optional<Time> build_date(const std::string& program, const System& system) {
  const auto facts = parse_json(system.ask({program, "version", "--output=json"}).out);
  return parse_time(string_in(facts, "/clientVersion/buildDate"));
}

/// Builds are ordered by their version, and then by their date. "": `other` is not the newer one.
std::string newer_build(const std::string& other, const std::string& own, const System& system) {
  const auto version = Version::parse(trim(system.ask({other, "version", "--output=short"}).out));
  const auto own_version = Version::parse(KCLUSTER_VERSION);
  if (version != own_version) return version > own_version ? version->text() : "";
  const auto date = build_date(other, system), own_date = build_date(own, system);
  if (!own_date || date <= own_date) return "";
  return fmt::format("{} from a later commit ({})", version->text(), rfc3339(*date));
}

/// A package manager would not know that its file has changed, so another build goes before it in
/// the PATH.
void observe_program(const std::string& own, const Files& files, const System& system,
                     MachineFacts& facts) {
  constexpr const char* kUnpackaged = "/usr/local/bin/kcluster";
  const std::string found(trim(system.ask({"sh", "-c", "command -v kcluster"}).out));
  facts.program = found.empty() ? kUnpackaged : files.resolved(found).string();
  facts.same_program = facts.program == own;
  if (facts.same_program || found.empty()) return;
  facts.newer_kcluster = newer_build(found, own, system);
  if (belongs_to_package(facts.program, system))
    facts.packaged_program = std::exchange(facts.program, kUnpackaged);
}

void observe_sources(const Files& files, MachineFacts& facts) {
  const auto system = find_system(facts.system);
  if (!system) return;
  for (const auto& name : files.list(kAptSources).value_or(std::vector<std::string>())) {
    if (!name.ends_with(".list") && !name.ends_with(".sources")) continue;
    auto path = Path(kAptSources) / name;
    const auto text = files.read(path).value_or("");
    const bool was_upgraded = files.look(Path(path).replace_extension(".list.distUpgrade")) ||
                              files.look(path.string() + ".distUpgrade");
    if (auto due = source_after_release_upgrade(text, system->codename, was_upgraded); due != text)
      facts.due_sources[path] = std::move(due);
  }
}

void observe_system(const Files& files, MachineFacts& facts) {
  facts.system = system_name(files.read("/etc/os-release").value_or(""), architecture);
  attempt([&] { observe_sources(files, facts); });
  facts.keepalived = files.look(kKeepalived).has_value();
  facts.haproxy = files.look(api_balancer::haproxy).has_value();
  facts.skopeo = has_skopeo(files);
  facts.lacks_x86_64_v2 = lacks_x86_64_v2(files.read("/proc/cpuinfo").value_or(""));
  for (const auto* timer : {certs_renew_timer, certs_approve_serving_timer, expire_volumes_timer})
    if (files.look(fmt::format("{}/{}.timer", paths::systemd_units, timer)))
      facts.timers.emplace_back(timer);
}

void observe_kubelet_and_runtime(const Files& files, const System& system, MachineFacts& facts) {
  facts.kubelet = installed_kubelet(files, system);
  facts.kubelet_config = kubelet_config_file(files);
  if (const auto path = kubelet_kubeconfig_file(files);
      path != paths::kubelet_conf && files.look(path))
    facts.other_kubeconfig = path;
  facts.has_open_runtime_upgrade = has_open_runtime_upgrade(files);
}

}  // namespace

bool belongs_to_package(const std::string& path, const System& system) {
  return system.ask({"dpkg-query", "--search", path}).exit == 0 ||
         system.ask({"rpm", "--query", "--file", path}).exit == 0;
}

MachineFacts observe_machine(const Files& files, const System& system, Time now,
                             const std::string& own_program) {
  const auto host = system.facts();
  MachineFacts facts;
  for (const auto& address : host.addresses)
    if (!address.loopback) facts.addresses.push_back(address.ip);
  observe_program(own_program, files, system, facts);
  facts.needs_reboot = needs_reboot(files, system);
  observe_kubelet_and_runtime(files, system, facts);
  facts.cri_sockets = cri_sockets(files);
  for (const auto& network : machine_networks(host)) facts.networks.push_back(network.text());
  if (const auto names = cni_configurations(files); !names.empty()) facts.cni_file = names.front();
  observe_system(files, facts);
  facts.has_bridge_parts = has_bridge_parts(files, host);
  facts.balanced_servers = balanced_servers(files);
  facts.services = observe_services(files, system, now);
  facts.unfinished = unfinished_command(files);
  if (facts.unfinished == Unfinished::upgrade_apply || facts.unfinished == Unfinished::upgrade_node)
    facts.upgrade_target = read_upgrade(files)->spec.to;
  facts.backup_timer = observe_backup_timer_files(files);
  facts.monitor = installed_monitor(files);
  facts.owes_backup = files.look(paths::backup_due).has_value();
  facts.bridge_timer = has_bridge_timer(files);
  if (const auto init = read_journal(files);
      init && (!init->finished || files.look(paths::kubelet_conf))) {
    facts.initial_control_planes = initial_control_planes(*init);
    const auto has_flag = [&](const char* name) {
      return std::ranges::any_of(list_in(init->wishes, "/cluster/apiServer/extraArgs"),
                                 [&](const Json& arg) { return string_in(arg, "/name") == name; });
    };
    facts.init_has_graceful_shutdown = has_flag(flag_names::shutdown_delay);
    facts.init_encrypts_secrets = has_flag(flag_names::encryption_config);
  }
  for (const auto* set : kFileSets)
    if (has_file_set(set, files)) facts.file_sets.emplace_back(set);
  observe_restores(files, facts);
  facts.changing_cas = changing_cas(files);
  if (files.look(paths::kubelet_conf)) observe_member(files, facts);
  return facts;
}

}  // namespace kcluster
