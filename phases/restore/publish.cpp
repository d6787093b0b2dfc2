#include "phases/restore/publish.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/net.h"
#include "kube/cluster_info.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "node/certs/authority.h"
#include "node/cluster_objects.h"
#include "phases/certs/rotate_cluster.h"
#include "phases/certs/token_secrets.h"
#include "phases/reconfigure/address.h"
#include "phases/reconfigure/endpoint.h"
#include "phases/restore/clients.h"
#include "phases/restore/keys.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

std::vector<Certificate> certificates_named_by(const char* flag, const Files& files) {
  const auto path = flag_value(component_command("kube-apiserver", files), flag).value_or("");
  auto certificates = read_certificates(files, path);
  if (!certificates) throw Error("there is no certificate " + path);
  return *std::move(certificates);
}

bool publishes_current_ca(const Files& files, const Client& api) {
  const auto published = Certificate::parse(read_cluster_info(api).authorities, "cluster-info");
  const auto current = certificates_named_by(flag_names::client_ca_file, files).front().pem();
  return std::ranges::count(published, current, &Certificate::pem) > 0;
}

/// The kubelets may start restored pods before the controller manager has updated their CA bundle,
/// and most programs read it only once.
void restart_with_current_ca(const std::string& restore_id, const Files& files, Client& api,
                             const Clock& clock, const Tell& sink) {
  await_ca_bundles(certificates_named_by(flag_names::client_ca_file, files).front().pem(), api,
                   clock);
  restart_api_clients(restore_id, "their pods may have started with an earlier CA", api, sink);
}

void publish_ca(const Files& files, Client& api, const Tell& sink) {
  const auto ca = certificates_named_by(flag_names::client_ca_file, files);
  const auto info = read_cluster_info(api);
  std::string bundle;
  for (const auto& each : ca) bundle += each.pem();
  const auto kubeconfig = cluster_info_kubeconfig(info.server, bundle);
  api.change(cluster_info_path, [&](Json& map) { map["data"] = Json{{"kubeconfig", kubeconfig}}; });
  tell(sink, {Event::Kind::notice, "cluster-info", "published the cluster's current CA"});
}

EndpointPlan endpoint_at(const std::string& url) {
  return plan_endpoint(url.substr(url.find("//") + 2), {});
}

bool serves(const std::string& host, const Files& files) {
  Sans wanted;
  (parse_ip(host) ? wanted.ips : wanted.dns).push_back(host);
  return missing_sans(certificates_named_by(flag_names::tls_cert_file, files).front().sans(),
                      wanted)
      .empty();
}

/// People point admin.conf at the node itself when a load balancer is down; that is not published.
void publish_server(const ApiPlan& plan, const std::string& restore_id, const Files& files,
                    Client& api, const Tell& sink) {
  const auto now = endpoint_at(read_kubeconfig(plan.admin_conf, files).server);
  const auto then = endpoint_at(read_cluster_info(api).server);
  if (now.url == then.url || (is_loopback_host(now.host) && now.url != api_balancer::url)) return;
  if (now.url != plan.local_url) {
    name_in_configuration(now, api);
  } else if (now.host != then.host && serves(then.host, files)) {
    return;
  } else if (parse_ip(then.host) && now.host != then.host) {
    NodeChange moved;
    moved.id = restore_id;
    moved.address_before = then.host;
    moved.address_after = now.host;
    publish_address(moved, api);
  }
  name_in_kube_proxy(now, api);
  name_in_cluster_info(now, api);
  tell(sink, {Event::Kind::notice, "cluster-info",
              "the cluster is now published at " + now.url + " instead of " + then.url});
}

}  // namespace

void publish_control_plane(const ApiPlan& plan, const std::string& restore_id, const Files& files,
                           Client& api, const Clock& clock, const Tell& sink) {
  const auto correct = [&](const char* subject, const char* remedy, const auto& step) {
    if (const auto done = attempt([&] { step(); }); !done)
      tell(sink, {Event::Kind::warning, subject,
                  "it may still be as in the backup: " + done.why + "; to correct it: " + remedy});
  };
  if (api.get(system_config_map(names::kubeadm_config)))
    correct("kubeadm-config", "kcluster reconfigure adopt",
            [&] { store_encryption_flags(files, api); });
  correct("CA rotation", "kcluster certs rotate-ca",
          [&] { match_rotation_to_node(files, api, sink); });
  correct("service-account tokens in Secrets", "delete and create those Secrets again",
          [&] { reissue_tokens_of_retired_keys(api, sink); });
  if (!api.get(cluster_info_path)) return;
  correct("cluster-info", "kcluster init phase bootstrap-token", [&] {
    if (!publishes_current_ca(files, api)) {
      // first, as a repeated run can tell only by cluster-info
      correct("CA bundle of the pods",
              "kubectl -n kube-system rollout restart daemonset,deployment",
              [&] { restart_with_current_ca(restore_id, files, api, clock, sink); });
      publish_ca(files, api, sink);
    }
    publish_server(plan, restore_id, files, api, sink);
  });
}

}  // namespace kcluster
