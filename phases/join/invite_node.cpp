#include "phases/join/invite_node.h"

#include "base/error.h"
#include "config/token_flags.h"
#include "node/reach.h"
#include "observe/stored_configuration.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/upload_certs.h"
#include "plan/machines/node_commands.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

constexpr const char* kSealedLife = "2h";  // no longer than the certificates lie in the cluster

// A line without an authority's key would not work; its owner hands out certificates by hand.
void require_files(const UploadCertsPlan& certificates, const Files& files) {
  for (const auto& file : certificates.files)
    if (!file.path.empty() && !files.look(file.path))
      throw Error("there is no " + file.path + " on this node to share with another control plane",
                  "run the command on a control plane that has all CAs and their keys");
}

UploadCertsPlan shared_certificates(const Client& api, const Files& files) {
  Config config;
  config.cluster = stored_configuration(api);
  if (config.cluster.control_plane_endpoint.empty())
    throw Error("the cluster has no control-plane endpoint, which several control planes need",
                "kcluster reconfigure endpoint HOST:PORT");
  auto certificates = plan_upload_certs(config);
  require_files(certificates, files);
  return certificates;
}

std::shared_ptr<const Secret> key_for(const InviteRequest& options) {
  if (!options.certificate_key) return std::make_shared<const Secret>(make_certificate_key());
  return std::make_shared<const Secret>(*options.certificate_key);
}

InvitePlan plan_invitation(const InviteRequest& options, const Client& api, const Files& files) {
  if (options.certificate_key && !options.control_plane)
    throw Error("--certificate-key needs --control-plane",
                "add --control-plane, or remove --certificate-key", Exit::usage);
  TokenFlags flags;
  flags.ttl = options.ttl;
  if (!flags.ttl && options.control_plane) flags.ttl = kSealedLife;
  InvitePlan made{token_wish(flags), std::nullopt, nullptr};
  draw_if_missing(made.token);
  if (!options.control_plane) return made;
  made.certificates = shared_certificates(api, files);
  made.certificate_key = key_for(options);
  return made;
}

}  // namespace

Invitation invite_node(const InviteRequest& request, Runner& runner) {
  auto& ports = runner.ports();
  auto cluster = reach(request.kubeconfig, runner, api_patience);
  auto plan = plan_invitation(request, cluster.api, ports.files);
  if (ports.environment(kFleetRunVariable)) plan.token.description = kFleetTokenDescription;
  return invite(plan, ports.files, cluster.api, ports.clock);
}

}  // namespace kcluster
