#include "base/attempt.h"
#include "base/error.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/encryption.h"
#include "manifest/static_pod.h"
#include "node/etcd/identity.h"
#include "node/rest.h"
#include "node/restart.h"
#include "phases/encryption/change.h"
#include "phases/encryption/keys.h"
#include "status/health_probes.h"
#include "workflow/transact.h"

namespace kcluster {
namespace {

constexpr const char* kApiServer = "kube-apiserver";
constexpr Millis kLookAgain{2000};  // its metrics are long

Json pod_here(const Files& files) {
  const auto path = manifest_path(kApiServer);
  if (auto pod = read_static_pod(files, path); !pod.is_null()) return pod;
  throw Error("there is no " + path, "create it: kcluster init phase control-plane apiserver");
}

void take_file_away(Files& files) {
  retire_encryption_file(files);
  files.remove(paths::encryption_config);
  if (const auto left = files.list(paths::encryption); left && left->empty())
    files.remove(paths::encryption);
}

void put_manifest(const std::string& pod, const EncryptionPlan& plan, const EncryptionRun& run) {
  const auto put = [&] { run.ports.files.write(manifest_path(kApiServer), pod, {0600}); };
  const auto runtime = [&] { return run.ports.cri(plan.aside.cri_socket); };
  exchange(plan.aside, put, runtime, run.ports.files, run.ports.system, run.ports.http,
           run.ports.tell);
}

using Reason = std::optional<std::string>;

Reason ask(const std::string& digest, const Http& server) {
  const auto ready = attempt([&] { return server.get("/readyz").status; });
  if (!ready || *ready != 200) return ready ? "it is not ready yet" : ready.why;
  const auto loaded = attempt([&] { return loaded_encryption(server); });
  if (loaded && *loaded == digest) return std::nullopt;
  return loaded ? "it rereads the file once a minute" : loaded.why;
}

/// Until the API server itself says that it uses this very file.
void await_use(const std::string& digest, const EncryptionPlan& plan, const EncryptionRun& run) {
  const auto server = run.real_http(local_endpoint(plan.api, plan.api.admin_conf, run.ports.files));
  Time next{};
  Reason last;
  const auto missing = [&] {
    if (run.ports.clock.now() < next) return last;
    last = ask(digest, *server);
    next = run.ports.clock.now() + kLookAgain;
    return last;
  };
  await_restart({kApiServer, plan.limit, false, "to use its new encryption configuration"}, missing,
                read_only(run.ports, plan.aside.cri_socket));
}

/// The API server has to show the same cluster; else it is as before at once.
void prove_same_etcd(const std::string& before, const EncryptionPlan& plan,
                     const EncryptionRun& run) {
  if (!run.ports.files.look(etcd_notes::encryption)) return;
  const auto prove = [&] {
    await_etcd_identity(etcd_notes::encryption, *run.store.etcd, run.ports.files, run.ports.clock);
  };
  transact(prove, [&] {
    if (run.ports.files.read(manifest_path(kApiServer)) != before) put_manifest(before, plan, run);
  });
  run.ports.files.remove(etcd_notes::encryption);
}

}  // namespace

EncryptionProviders present_encryption(const Files& files) {
  const auto named =
      flag_value(component_command(kApiServer, files), flag_names::encryption_config);
  if (!named) return {};
  if (*named != paths::encryption_config)
    throw Error("the API server reads " + *named + ", which kcluster did not create",
                "kcluster does not change it; edit it yourself", Exit::usage);
  const auto text = files.read(*named);
  if (!text)
    throw Error("there is no " + *named + ", which the API server's manifest names",
                "copy it from another control plane, or out of a backup");
  return read_encryption(*text, *named);
}

void make_encryption_file(const std::string& kind, Files& files, Time now) {
  if (const auto there = files.read(paths::encryption_config))
    return write_encryption_file(read_encryption(*there, paths::encryption_config), files);
  write_encryption_file({make_encryption_key(kind, now), identity_provider()}, files);
}

void install_encryption(const EncryptionRound& round, const EncryptionPlan& plan,
                        const EncryptionRun& run) {
  const bool none = round.providers.empty();
  if (!none) write_encryption_file(round.providers, run.ports.files);
  const auto before = pod_here(run.ports.files);
  const auto pod = none ? plain_pod(before) : encrypting_pod(before);
  const auto text = run.ports.files.read(manifest_path(kApiServer)).value_or("");
  const auto use = [&] {
    if (pod != before && !plan.rehearsal)
      note_etcd_identity(etcd_notes::encryption, *run.store.etcd, run.ports.files);
    if (pod != before) put_manifest(write_yaml(pod), plan, run);
    if (plan.rehearsal) return;
    const auto file = run.ports.files.read(paths::encryption_config).value_or("");
    await_use(none ? "" : encryption_digest(file), plan, run);
    prove_same_etcd(text, plan, run);
  };
  pod == before ? use() : run.with_cluster_lock(use);
  if (plan.rehearsal) return;
  if (none) take_file_away(run.ports.files);
}

}  // namespace kcluster
