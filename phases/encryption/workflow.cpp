#include "phases/encryption/workflow.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "kube/kubelet_access.h"
#include "kube/manifest_folder.h"
#include "kube/pod_command.h"
#include "kube/wrong_node.h"
#include "kubernetes/paths.h"
#include "manifest/encryption.h"
#include "manifest/static_pod.h"
#include "node/rest.h"
#include "observe/endpoint_node.h"
#include "observe/etcd.h"
#include "observe/node.h"
#include "phases/encryption/report/encryption.h"
#include "status/health_probes.h"
#include "workflow/kubelet_guard.h"
#include "workflow/own_control_plane.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";
constexpr unsigned kGrace = 30;  // seconds

EtcdAccess own_etcd_access(const Files& files) {
  return etcd_access(observe_etcd(files).value_or(EtcdSeen{}), files);
}

SecretStore secret_store(const Ports& ports) {
  const auto command = component_command(kApiServer, ports.files);
  SecretStore store{ports.etcd(own_etcd_access(ports.files))};
  if (const auto prefix = flag_value(command, "etcd-prefix")) store.prefix = *prefix;
  return store;
}

std::string sealing_key(const Files& files) {
  return flag_value(component_command(kApiServer, files), "service-account-signing-key-file")
      .value_or(std::string(paths::pki) + "/sa.key");
}

ApiPlan api_here(const Files& files) {
  refuse_on_worker(files, Exit::usage);
  if (!files.look(manifest_path(kApiServer)))
    throw Error("this node is not a control plane: it has no API server manifest",
                "run it on a control plane", Exit::usage);
  return {paths::admin_conf, paths::super_admin_conf, observe_endpoint_node(files).local_url};
}

EncryptionPlan plan_here(EncryptionWish wish, const std::string& kind, const Ports& ports) {
  const auto& files = ports.files;
  EncryptionPlan plan{wish, kind, "", "", api_here(files)};
  plan.node = kubelet_access(files).node;
  plan.sealing_key = sealing_key(files);
  plan.aside = {{kApiServer},
                std::string(paths::state) + "/encryption-aside",
                kubelet_socket(files),
                ports.system.facts().program,
                kNoGrace};
  return plan;
}

EncryptionServerStatus status_of(const EncryptionServer& server, const std::string& here,
                                 const std::map<std::string, EncryptionProviders>& known) {
  using State = EncryptionServerStatus::State;
  EncryptionServerStatus status{server.node, server.url, State::none, {}, server.why};
  if (!server.why.empty()) status.state = State::silent;
  if (server.digest.empty()) return status;
  status.state = server.digest == here ? State::same : State::other;
  if (const auto found = known.find(server.digest); found != known.end())
    status.providers = found->second;
  return status;
}

/// The configurations that API servers may have, by what they say of them.
std::map<std::string, EncryptionProviders> known_configurations(const Client& api,
                                                                const Files& files) {
  std::map<std::string, EncryptionProviders> known;
  if (const auto text = files.read(paths::encryption_config))
    if (auto providers = attempt([&] { return read_encryption(*text, "it"); }))
      known[encryption_digest(*text)] = *providers;
  const auto change = attempt([&] {
    return read_encryption_change(api, encryption_sealing_key(sealing_key(files), files));
  });
  if (change && *change)
    for (const auto& round : (*change)->rounds)
      if (!round.providers.empty())
        known[encryption_digest(encryption_text(round.providers).reveal())] = round.providers;
  return known;
}

}  // namespace

void report_encryption(Runner& runner) {
  auto& ports = runner.ports();
  const auto plan = api_here(ports.files);
  const Patience patience{&ports.clock, std::chrono::seconds(5)};
  const auto administrator = local_endpoint(plan, plan.admin_conf, ports.files);
  const Client api(ports.http(administrator), patience);
  EncryptionStatus status;
  status.providers = present_encryption(ports.files);
  const auto known = known_configurations(api, ports.files);
  const auto here = encryption_digest(ports.files.read(paths::encryption_config).value_or(""));
  for (const auto& server : encryption_servers(api, administrator, ports.http))
    status.servers.push_back(status_of(server, here, known));
  status.stored = stored_forms(secret_store(ports));
  status.change = encryption_change_name(api);
  ports.report.results.push_back(encryption_status_result(status));
}

void encrypt_cluster(EncryptionWish wish, const std::string& kind, Runner& runner) {
  auto& ports = runner.ports();
  auto plan = plan_here(wish, kind, ports);
  refuse_copied_manifests(ports.files);
  plan.rehearsal = runner.dry_run();
  runner.reach(local_endpoint(plan.api, plan.api.admin_conf, ports.files));
  runner.begin_transaction(Operation::encryption);
  require_restartable_kubelet(ports.files, ports.system, ports.clock.now());
  recover(ports.files, ports.system);
  const auto store = secret_store(ports);
  if (!is_only_control_plane(runner.observed(), own_etcd(runner.observed())))
    plan.aside.grace = kGrace;
  const auto locked = [&](const auto& work) { runner.with_cluster_lock(work); };
  const auto outcome = change_encryption(
      plan, {ports, runner.observed().http, store, own_etcd_access(ports.files), locked});
  if (!runner.dry_run())
    ports.report.results.push_back(
        encryption_result({name_of(wish), outcome.finished, outcome.form, outcome.stored,
                           outcome.rewritten, outcome.round, outcome.nodes}));
}

}  // namespace kcluster
