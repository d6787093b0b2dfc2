#include "base/attempt.h"
#include "base/error.h"
#include "base/net.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "node/certs/authority.h"
#include "phases/reconfigure/endpoint.h"

#include "phases/reconfigure/draft.h"

namespace kcluster {
namespace {

constexpr const char* kKubelet = "kubelet";

Endpoint verified(const EndpointPlan& plan, const std::string& url, const Files& files) {
  Endpoint endpoint;
  endpoint.url = url;
  const auto trusted = plan.node.control_plane ? paths::admin_conf : paths::kubelet_conf;
  endpoint.authorities = read_kubeconfig(trusted, files).authorities;
  return endpoint;
}

/// Whether it named another server.
bool point_at(const EndpointPlan& plan, const char* path, Files& files) {
  const auto text = files.read(path);
  if (!text) return false;
  const Secret edited(with_server(*text, path, plan.url));
  return files.write(path, edited.reveal(), {0600, Secrecy::secret});
}

/// A run that was cut off after the file may have left the kubelet without its restart.
bool runs_with_an_older_one(const Files& files, const System& system) {
  const auto file = files.look(paths::kubelet_conf);
  const auto since = system.running_since(kKubelet);
  return file && since && *since < file->modified;
}

}  // namespace

void name_in_certificate(const EndpointPlan& plan, Files& files, Time now) {
  change_sans({plan.node.certificate, plan.node.key, plan.node.authority}, {plan.host}, {}, files,
              now);
}

void await_name(const EndpointPlan& plan, const Files& files, const Dial& dial,
                const Clock& clock) {
  auto endpoint = verified(plan, plan.node.local_url, files);
  endpoint.server_name = plan.host;
  const auto what = "the API server to serve the name " + plan.host;
  clock.await(what, std::chrono::duration_cast<Millis>(plan.limit),
              [&]() -> std::optional<std::string> {
                const auto served = attempt([&] { return dial(endpoint)->get("/livez"); });
                return served ? std::nullopt : std::optional(served.why);
              });
}

void reach_endpoint(const EndpointPlan& plan, const Files& files, const Dial& dial) {
  const auto answer =
      attempt([&] { return dial(verified(plan, plan.url, files))->get("/readyz"); });
  if (answer && answer->ok()) return;
  const auto why =
      answer ? plan.url + "/readyz returns " + std::to_string(answer->status) : answer.why;
  throw Error("no API server of this cluster responds at " + plan.endpoint + ": " + why,
              "point the DNS name or load balancer to this cluster's API servers, then run the "
              "same command again (--skip-phases reach skips this check)");
}

void name_in_kubeconfigs(const EndpointPlan& plan, Files& files, System& system) {
  if (plan.node.control_plane) {
    point_at(plan, paths::admin_conf, files);
    point_at(plan, paths::super_admin_conf, files);
    // Before v1.33, a control plane's kubelet uses the endpoint, too.
    if (!plan.leaves_balancer || read_kubeconfig(paths::kubelet_conf, files).server == plan.node.local_url) return;
  }
  if (point_at(plan, paths::kubelet_conf, files) || runs_with_an_older_one(files, system))
    system.unit(kKubelet, UnitAction::restart);
}

}  // namespace kcluster
