#include "phases/init/prepare.h"

#include "base/error.h"
#include "base/json_in.h"
#include "base/warnings.h"
#include "config/load.h"
#include "config/print.h"
#include "config/syntax.h"
#include "config/validate.h"
#include "host/environment.h"
#include "kube/kubeconfig.h"
#include "manifest/patches.h"
#include "node/endpoint/api_balancer.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/node.h"
#include "observe/surroundings.h"
#include "phases/init/bootstrap_token.h"
#include "phases/init/choose_network.h"
#include "phases/init/inherit.h"
#include "phases/init/table.h"
#include "phases/init/unused_parts.h"
#include "phases/init/upload_certs.h"
#include "plan/certs/kubeconfigs.h"
#include "plan/encryption.h"
#include "plan/hardening.h"
#include "plan/images.h"
#include "plan/settle.h"
#include "workflow/journal.h"

#include "workflow/steps.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

/// A token that is described without being given, as by --token-ttl alone, is made here; the first
/// one is that of the init that was interrupted.
void complete_tokens(Config& config, const std::optional<Journal>& journal) {
  auto& tokens = config.init.bootstrap_tokens;
  if (tokens.empty()) tokens.emplace_back();
  auto& first = tokens.front();
  if (!first.secret && journal) first.set(Token::parse(journal->token.reveal()).value_or(Token{}));
  for (auto& token : tokens) draw_if_missing(token);
}

void add_certificate_key(Config& config, const std::optional<Journal>& journal) {
  if (config.init.certificate_key) return;
  const bool kept = journal && !journal->certificate_key.empty();
  config.init.certificate_key = std::make_shared<const Secret>(
      kept ? journal->certificate_key.clone() : make_certificate_key());
}

Config profiled(Config wishes, const InitOptions& options, const Tell& sink) {
  if (options.profile.empty()) return wishes;
  for (const auto& sentence : harden(wishes))
    tell(sink, {Event::Kind::warning, "--profile " + options.profile, sentence});
  return wishes;
}

void use_virtual_ip(const std::string& address, Config& config) {
  auto& endpoint = config.cluster.control_plane_endpoint;
  if (!endpoint.empty() && split_host_port(endpoint).host != address)
    throw Error("--virtual-ip differs from the control-plane endpoint " + endpoint,
                "remove one of them", Exit::usage);
  const auto port = parse_host_port(endpoint).value_or(HostPort()).port;
  if (!port.empty() && port != std::to_string(config.init.local_api.bind_port))
    throw Error("a virtual IP cannot serve the port of the control-plane endpoint " + endpoint,
                "remove that port, or set it as the API server's bind port", Exit::usage);
  endpoint = address;  // with the API server's port
}

void use_api_balancer(Config& config) {
  auto& endpoint = config.cluster.control_plane_endpoint;
  if (!endpoint.empty() && endpoint != api_balancer::endpoint)
    throw Error("--api-balancer replaces the control-plane endpoint " + endpoint,
                "remove one of them", Exit::usage);
  endpoint = api_balancer::endpoint;
}

void redirect(const PhaseOptions& options, const Config& settled, const Ports& ports,
              InitPlan& plan) {
  if (!options.kubeconfig_dir.empty())
    plan.kubeconfigs = plan_kubeconfigs(settled, absolute(options.kubeconfig_dir));
  if (options.kubeconfig.empty()) return;
  plan.api.admin_conf = absolute(options.kubeconfig);
  plan.api.local_url = read_kubeconfig(plan.api.admin_conf, ports.files).server;
}

/// Throws Error (exit usage) if the whole command was begun with other wishes.
void resume(Journal& journal, const InitOptions& options, const PodNetworkChoice& network,
            Scope scope, Prepared& prepared) {
  allow_other_manifests(journal, network);
  if (scope == Scope::whole) {
    auto& together = prepared.initial_control_planes;
    if (together.empty()) together = initial_control_planes(journal);
    require_same_wishes(journal, wishes_of(prepared.settled, options, network, together));
  }
  prepared.finished = journal.finished;
  prepared.beginning = Beginning::resumed;
}

void plan_pulls(const InitOptions& options, const std::string& phase, Prepared& prepared) {
  auto& pull = prepared.plan.pull;
  pull.bundle = options.bundle;
  const auto due = prepared.selection(phase);
  if (!pull.bundle && pull.policy == PullPlan::Policy::if_not_present &&
      selected(due, "addon-images") && (selected(due, "preflight") || !phase.empty()))
    pull.deferrable = addon_images(prepared.settled);
  auto& firewall = prepared.plan.pod_network.firewall;
  if (pull.bundle) firewall.may_pull = false;
  firewall.is_pulled_earlier =
      firewall.may_pull && firewall.chosen != false && selected(due, "firewall-image");
}

/// What the command line adds to the plan of the configuration.
void apply_options(const InitOptions& options, const std::string& phase, const Surroundings& around,
                   const Ports& observed, Prepared& prepared) {
  prepared.plan.virtual_ip = options.virtual_ip;
  prepared.plan.api_balancer =
      options.api_balancer ||
      wants_api_balancer(prepared.settled.cluster.control_plane_endpoint, observed);
  plan_pulls(options, phase, prepared);
  if (const auto& together = prepared.initial_control_planes; !together.empty())
    prepared.plan.etcd =
        plan_etcd(prepared.settled, around, initial_members(together, prepared.settled),
                  InitialState::created);
  redirect(options.phase, prepared.settled, observed, prepared.plan);
}

}  // namespace

bool Prepared::joins_later() const {
  return kcluster::joins_later(initial_control_planes, settled.init.node.name);
}

Selection Prepared::selection(const std::string& phase) const {
  Selection selection{phase, settled.init.skip_phases};
  if (joins_later()) std::ranges::move(phases_left_to_first(), std::back_inserter(selection.skip));
  return selection;
}

void check_phase_names(const std::string& phase, const std::vector<std::string>& skipped) {
  check_names({phase, skipped}, row_names<InitPlan>(init_table()));
}

Json node_wishes(const NodeRegistration& node, const std::string& patches) {
  Json taints = Json::array();
  for (const auto& taint : node.taints.value_or(std::vector<Taint>{}))
    taints.push_back(taint.key + "=" + taint.value + ":" + taint.effect);
  Json args = Json::array();
  for (const auto& arg : node.kubelet_extra_args) args.push_back(arg.name + "=" + arg.value);
  return {{"name", node.name},
          {"criSocket", node.cri_socket},
          {"taints", taints},
          {"kubeletExtraArgs", args},
          {"patches", patches}};
}

Json wishes_of(const Config& settled, const InitOptions& options, const PodNetworkChoice& network,
               const InitialControlPlanes& together) {
  Json node = node_wishes(settled.init.node, settled.init.patches_directory);
  node["advertiseAddress"] = settled.init.local_api.advertise_address;
  node["bindPort"] = settled.init.local_api.bind_port;
  Json wishes{{"cluster", cluster_configuration_json(settled.cluster)},
              {"node", node},
              {"kubelet", settled.kubelet},
              {"proxy", settled.proxy},
              {"podNetwork", journaled_pod_network(network)},
              {"uploadCerts", options.flags.upload_certs}};
  if (!together.empty()) wishes[kInitialControlPlanesWish] = together;
  return wishes;
}

Prepared prepare_init(const InitOptions& options, Scope scope, Ports& observed,
                      const std::string& phase) {
  return prepare_init(read_init_input(options, observed), options, scope, observed, phase);
}

Config settle_valid(Config wanted, const Seen& seen, const Tell& sink) {
  Config settled = settle(std::move(wanted), seen);
  const auto findings = validate(settled);
  tell_warnings(sink, findings);
  for (const auto& finding : findings)
    if (finding.weight == Finding::Weight::error) {
      Error error("invalid configuration", "correct the settings listed", Exit::usage);
      error.findings = findings;
      throw error;
    }
  return settled;
}

InitInput read_init_input(const InitOptions& options, const Ports& ports,
                          const std::string& phase) {
  const auto inherited =
      options.flags.config ? std::nullopt : inherited_configuration(phase, ports);
  auto wishes =
      inherited ? with_flags(*inherited, options.flags) : read_wishes(options.flags, ports);
  auto network = chosen_pod_network(options, wishes, phase, ports);
  return {std::move(wishes), std::move(network), inherited.has_value()};
}

Prepared prepare_init(const InitInput& input, const InitOptions& options, Scope scope,
                      Ports& observed, const std::string& phase) {
  Prepared prepared;
  prepared.pod_network = input.pod_network.choice;
  Config wanted = profiled(input.wishes, options, observed.tell);
  if (!options.encrypt_secrets.empty()) encrypt_secrets(wanted.cluster);
  if (!options.virtual_ip.empty()) use_virtual_ip(options.virtual_ip, wanted);
  if (options.api_balancer) use_api_balancer(wanted);
  check_phase_names("", wanted.init.skip_phases);
  const Seen seen =
      observe_node(observed.files, observed.system, observed.cri, wanted.init.node.cri_socket);
  fill_unused(wanted, phase, seen);
  auto journal = read_journal(observed.files);
  const bool resumed =
      journal && still_there(*journal, observed.files, wanted.cluster.certificates_dir);
  const bool finished = resumed && journal->finished && scope == Scope::whole;
  if (finished && !input.pod_network.manifests.empty() &&
      wanted.cluster.networking.pod_subnet.empty())  // it may have come from a manifest
    wanted.cluster.networking.pod_subnet =
        string_in(journal->wishes, "/cluster/networking/podSubnet");
  if (!finished && phase.empty()) require_complete_network(input.pod_network.manifests);
  const auto network =
      finished ? input.pod_network : fit_pod_network(input.pod_network, wanted, phase, observed);
  // A file's warnings were shown when it was read, with their lines.
  prepared.settled = settle_valid(wanted, seen, options.flags.config ? Tell() : observed.tell);
  prepared.initial_control_planes = options.initial_control_planes;
  if (resumed) resume(*journal, options, network.choice, scope, prepared);
  complete_tokens(prepared.settled, journal);
  add_certificate_key(prepared.settled, journal);
  auto around =
      observe_surroundings(prepared.settled, observed.files, observed.system, environment());
  around.node_ip = node_ip_for(prepared.settled.init.local_api.advertise_address, seen);
  prepared.plan = plan_init(
      prepared.settled, seen, around,
      {prepared.beginning, network, options.flags.upload_certs, !options.flags.skip_token_print,
       !options.flags.skip_certificate_key_print, options.encrypt_secrets});
  prepared.plan.upload_config.keep_kubelet_configuration = input.inherited;
  apply_options(options, phase, around, observed, prepared);
  tell_warnings(observed.tell, parse_patches(around.patches).ignored);
  return prepared;
}

}  // namespace kcluster
