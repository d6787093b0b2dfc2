#include "phases/certs/credentials.h"

#include <fmt/format.h>

#include "base/error.h"
#include "config/duration.h"
#include "config/print.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/versions.h"
#include "node/certs/kubeconfig.h"
#include "node/certs/signing_requests.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/node.h"
#include "plan/certs/kubeconfigs.h"
#include "plan/endpoint.h"
#include "plan/settle.h"

namespace kcluster {
namespace {

/// The kubelet's names the endpoint, as kubeadm's init wants it of one that was brought along.
KubeconfigsPlan to_be_signed(const Config& settled, const std::string& folder) {
  auto plan = plan_kubeconfigs(settled, folder);
  for (auto& row : plan.rows)
    if (!row.other_server.empty()) row.server = row.other_server;
  return plan;
}

/// Files do not depend on the kubelet or the runtime, so neither has to be there.
Config settled_for_files(const std::optional<std::string>& config, Ports& ports) {
  InitFlags flags;
  flags.config = config;
  auto wanted = read_wishes(flags, ports);
  if (wanted.init.node.cri_socket.empty())
    wanted.init.node.cri_socket = init_defaults().init.node.cri_socket;
  if (wanted.cluster.kubernetes_version.empty())
    wanted.cluster.kubernetes_version = fmt::format("v1.{}.0", newest_known_version().minor);
  const auto facts = ports.system.facts();
  Seen seen;
  seen.hostname = facts.hostname;
  seen.default_address = default_address(ports.files, facts);
  return settle(std::move(wanted), seen);
}

Duration validity_of(const UserOptions& options, const Tell& sink) {
  const Duration usual = ClusterConfiguration{}.certificate_validity;
  if (options.validity_period.empty()) return usual;
  const auto wanted = parse_duration(options.validity_period);
  if (!wanted || *wanted <= Duration::zero())
    throw Error("invalid duration \"" + options.validity_period + "\" in --validity-period",
                "use one such as 8760h", Exit::usage);
  if (*wanted > usual)
    tell(sink, {Event::Kind::warning, "--validity-period",
                "longer than the usual " + duration_text(usual) +
                    ": a stolen certificate stays valid that long"});
  return *wanted;
}

}  // namespace

std::pair<GeneratedRequests, GeneratedRequests> generate_requests(const CsrOptions& options,
                                                                  Ports& ports) {
  auto settled = settled_for_files(options.config, ports);
  if (!options.cert_dir.empty()) settled.cluster.certificates_dir = absolute(options.cert_dir);
  const auto folder = absolute(options.kubeconfig_dir);
  const auto certificates = plan_certificates(settled);
  const auto kubeconfigs = to_be_signed(settled, folder);
  require_no_requests(certificates, kubeconfigs, ports.files);
  const auto pairs = request_certificates(certificates, ports.files);
  const auto configs = request_kubeconfigs(kubeconfigs, ports.files);
  return {{certificates.folder, pairs}, {folder, configs}};
}

Secret user_kubeconfig(const UserOptions& options, Ports& ports) {
  const auto validity = validity_of(options, ports.tell);
  const auto settled = settled_for_files(options.config, ports);
  auto plan = plan_kubeconfigs(settled);
  plan.validity = validity;
  const auto url = control_plane_url(settled);  // only nodes have the API balancer
  const KubeconfigPlan user{
      "", "", url == api_balancer::url ? local_api_url(settled) : url, "", {options.client_name, options.organizations}};
  std::shared_ptr<const Secret> token;
  if (options.token && !options.token->empty())
    token = std::make_shared<const Secret>(*options.token);
  return kubeconfig_for(plan, user, token, ports.files, ports.clock.now());
}

}  // namespace kcluster
