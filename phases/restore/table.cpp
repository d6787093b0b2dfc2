#include "phases/restore/table.h"

#include "base/attempt.h"
#include "base/error.h"
#include "kube/manifest_folder.h"
#include "kubernetes/paths.h"
#include "node/access_keeper.h"
#include "node/api.h"
#include "node/endpoint/virtual_ip.h"
#include "node/rest.h"
#include "phases/restore/clients.h"
#include "phases/restore/keys.h"
#include "phases/restore/notes.h"
#include "phases/restore/pod_addresses.h"
#include "phases/restore/publish.h"
#include "phases/restore/webhooks.h"

namespace kcluster {
namespace {

using Part = Phase<EtcdRestorePlan>;

void take_off(const EtcdRestorePlan& plan, Ports& ports) {
  refuse_copied_manifests(ports.files);
  set_aside(
      plan.aside, [&] { return ports.cri(plan.aside.cri_socket); }, ports.files, ports.system,
      ports.tell);
}

/// A new machine has no keepalived running yet, and the workers look for the cluster at that
/// address.
void regain_virtual_ip(Ports& ports) {
  if (!ports.files.look(paths::admin_conf)) return;
  const auto joined = attempt([&] {
    auto api = own_client(ports);
    join_virtual_ip(api, ports);
  });
  if (!joined)
    tell(ports.tell,
         {Event::Kind::warning, "virtual IP",
          joined.why +
              "; if the cluster has one: kcluster reconfigure endpoint --virtual-ip ADDRESS"});
}

std::set<std::string> forms_built(const EtcdRestorePlan& plan, const Files& files) {
  return read_built(plan.spec.id, files).value_or(BuiltNote{}).forms;
}

const Files* archived(const EtcdRestorePlan& plan) {
  return plan.source ? plan.source->archived.get() : nullptr;
}

void publish(const EtcdRestorePlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  restore_access(api, member_names(plan.spec.members).front() == plan.name, ports);
  publish_control_plane(plan.api, plan.spec.id, ports.files, api, ports.clock, ports.tell);
}

/// An undo takes etcd's revision back. A client that goes on watching from the higher one gets no
/// error and no further events, for good.
void restart_watchers(const EtcdRestorePlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  restart_api_clients(plan.spec.id, "they see no changes after an undo", api, ports.tell);
  if (api.list("/api/v1/nodes").size() < 2) return;
  tell(ports.tell, {Event::Kind::warning, "",
                    "the kubelets of the other nodes see no changes either; on each of them: "
                    "systemctl restart kubelet"});
}

/// The restored control plane runs either way, so a failure is only a warning.
void check_pod_addresses(const EtcdRestorePlan& plan, Ports& ports) {
  if (member_names(plan.spec.members).front() != plan.name) return;  // once is enough
  const auto checked = attempt([&] {
    auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
    const bool alone = api.list("/api/v1/nodes").size() < 2;
    recreate_misaddressed_pods(plan.spec.id,
                               alone ? kRestartedKubeletReports : kRunningKubeletReports,
                               ports.files, api, ports.clock, ports.tell);
  });
  if (!checked)
    tell(ports.tell, {Event::Kind::warning, "pod addresses",
                      checked.why + "; `kcluster doctor` finds pods that share one"});
}

void suspend_lost_webhooks(const EtcdRestorePlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  suspend_webhooks(SuspendedFor::cluster_requests, api, ports.tell);
}

constexpr Part kNote{"note", "record the cluster's current state",
                     [](auto& p, auto& w) { note_before(p, w.files, w.http, w.tell); }};
constexpr Part kBuild{"build", "verify the snapshot and build the new data",
                      [](auto& p, auto& w) {
                        require_etcd_client(p, w.files);
                        build_data(p, w.files);
                      }};
constexpr Part kMembers{"members", "check that no other member keeps running",
                        [](auto& p, auto& w) { account_for_members(p, w.files); }};
constexpr Part kKeys{"keys", "check that the data can be decrypted", [](auto& p, auto& w) {
                       require_keys(forms_built(p, w.files), archived(p), w.files);
                     }};
constexpr Part kOldKeys{"keys", "check that the old data can be decrypted", [](auto& p, auto& w) {
                          require_keys(forms_set_aside(p, w.files), nullptr, w.files);
                        }};
constexpr Part kStop{"stop", "stop this node's control plane", take_off};
constexpr Part kSwap{"swap", "move the old data aside and the new data into place",
                     [](auto& p, auto& w) {
                       require_unused(p, w.files, w.system);
                       add_keys(forms_built(p, w.files), archived(p), w.files, w.tell);
                       swap_data(p, w.files);
                     }};
constexpr Part kSwapBack{"swap", "move the old data back into place", [](auto& p, auto& w) {
                           require_unused(p, w.files, w.system);
                           add_keys(forms_set_aside(p, w.files), nullptr, w.files, w.tell);
                           swap_data_back(p, w.files);
                         }};
constexpr Part kStartEtcd{"etcd", "start etcd", [](auto& p, auto& w) {
                            start_etcd(p, w.files, w.etcd, read_only(w, p.aside.cri_socket));
                          }};
constexpr Part kProve{"prove", "compare members and data with the snapshot",
                      [](auto& p, auto& w) { prove_etcd(p, w.files, w.etcd, w.tell); }};
constexpr Part kComponents{"control-plane", "start the rest of the control plane",
                           [](auto& p, auto& w) {
                             start_components(p, w.files, read_only(w, p.aside.cri_socket));
                             regain_virtual_ip(w);
                           }};
constexpr Part kWebhooks{.name = "webhooks",
                         .summary = "suspend the webhooks whose pods may be lost",
                         .run = suspend_lost_webhooks,
                         .wanted = [](auto& p) { return p.suspend_webhooks; }};
constexpr Part kAddresses{"addresses", "recreate pods whose address may be given to another",
                          check_pod_addresses};
constexpr Part kPublish{"publish", "publish the current CA and address in the cluster", publish};
constexpr Part kClients{"clients", "restart the addons that watch the API", restart_watchers};
constexpr Part kTokens{
    "tokens", "delete bootstrap tokens restored from the backup",
    [](auto& p, auto& w) { remove_revived_tokens(p, w.files, w.http, w.clock, w.tell); }};
constexpr Part kNodes{"nodes", "wait for the nodes", [](auto& p, auto& w) {
                        settle_nodes(p, w.files, w.system, w.http, w.clock, w.report);
                      }};
constexpr Part kWrites{"writes", "check which writes would be lost",
                       [](auto& p, auto& w) { require_discard(p, w.files, w.etcd); }};

constexpr Part kWritesHere{"writes", "check which writes would be lost",
                           [](auto& p, auto& w) { require_discard_at_rest(p, w.files); }};

constexpr Part kRestore[] = {kNote,  kBuild,      kMembers, kKeys,   kStop,  kSwap,     kStartEtcd,
                             kProve, kComponents, kPublish, kTokens, kNodes, kAddresses};
constexpr Part kUndo[] = {kWrites,    kOldKeys,    kStop,    kSwapBack,
                          kStartEtcd, kComponents, kPublish, kClients};
// of several members: each table on every node, before the next on any
constexpr Part kStopHere[] = {kNote, kStop};
constexpr Part kBuildHere[] = {kBuild, kMembers, kKeys, kSwap};
constexpr Part kStartHere[] = {kStartEtcd, kProve,  kComponents, kWebhooks,
                               kPublish,   kTokens, kNodes,      kAddresses};
constexpr Part kSwapBackHere[] = {kWritesHere, kSwapBack};
constexpr Part kStartOldHere[] = {kStartEtcd, kComponents, kPublish, kClients};

}  // namespace

std::span<const Part> restore_table() { return kRestore; }
std::span<const Part> undo_restore_table() { return kUndo; }

std::span<const Part> restore_barrier_table(RestoreBarrier barrier, RestoreWay way) {
  const bool undo = way == RestoreWay::undo;
  if (barrier == RestoreBarrier::stop) return kStopHere;
  if (barrier == RestoreBarrier::build)
    return undo ? std::span<const Part>(kSwapBackHere) : std::span<const Part>(kBuildHere);
  return undo ? std::span<const Part>(kStartOldHere) : std::span<const Part>(kStartHere);
}

}  // namespace kcluster
