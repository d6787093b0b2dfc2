#include <CLI/App.hpp>

#include "cli/bundle.h"
#include "cli/join/command.h"

namespace kcluster {

void add_authority_flags(CLI::App& c, JoinFlags& f) {
  c.add_option("--discovery-token-ca-cert-hash", f.discovery_token_ca_cert_hash,
               "hash of the cluster CA's public key (sha256:…); can be repeated")
      ->delimiter(',')
      ->allow_extra_args(false);
  c.add_flag("--discovery-token-unsafe-skip-ca-verification",
             f.discovery_token_unsafe_skip_ca_verification, "skip CA verification (insecure)");
}

namespace {

void add_discovery_flags(CLI::App& c, JoinFlags& f) {
  c.add_option("--token", f.token, "bootstrap token, for discovery and TLS bootstrap");
  c.add_option("--discovery-token", f.discovery_token, "token for discovery");
  add_authority_flags(c, f);
  c.add_option("--discovery-file", f.discovery_file,
               "path or https URL of a kubeconfig for discovery");
  c.add_option("--tls-bootstrap-token", f.tls_bootstrap_token, "token for TLS bootstrap");
}

void add_control_plane_flags(CLI::App& c, JoinFlags& f) {
  c.add_flag("--control-plane", f.control_plane, "join as a control plane");
  c.add_option("--apiserver-advertise-address", f.apiserver_advertise_address,
               "address the API server advertises; default: the default route's");
  c.add_option("--apiserver-bind-port", f.apiserver_bind_port,
               "the API server's port; default: 6443");
  c.add_option("--certificate-key", f.certificate_key,
               "key (64 hex digits) that decrypts the uploaded certificates");
}

void add_node_flags(CLI::App& c, JoinFlags& f) {
  c.add_option("--config", f.config, "kubeadm configuration file");
  c.add_option("--cri-socket", f.cri_socket, "socket of the container runtime; default: detected");
  c.add_option("--node-name", f.node_name, "node name; default: the host name");
  c.add_option("--patches", f.patches,
               "directory with patches for the generated manifests and configurations");
  c.add_option("--ignore-preflight-errors", f.ignore_preflight_errors,
               "checks whose errors become warnings, comma-separated, or \"all\"")
      ->delimiter(',')
      ->allow_extra_args(false);
  c.add_option("--skip-phases", f.skip_phases, "phases to skip, comma-separated")
      ->delimiter(',')
      ->allow_extra_args(false);
  c.add_flag("--dry-run", f.dry_run, "show what would be done; change nothing");
}

}  // namespace

void add_join_flags(CLI::App& command, JoinOptions& options) {
  add_discovery_flags(command, options.flags);
  add_control_plane_flags(command, options.flags);
  add_node_flags(command, options.flags);
  add_bundle_choice(command, options.bundle);
}

}  // namespace kcluster
