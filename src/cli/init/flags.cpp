#include <CLI/App.hpp>

#include "cli/bundle.h"
#include "cli/init/command.h"
#include "plan/encryption.h"

namespace kcluster {
namespace {

void add_cluster_flags(CLI::App& c, InitFlags& f) {
  c.add_option("--apiserver-advertise-address", f.apiserver_advertise_address,
               "address the API server advertises; default: the default route's");
  c.add_option("--apiserver-bind-port", f.apiserver_bind_port,
               "the API server's port; default: 6443");
  c.add_option("--apiserver-cert-extra-sans", f.apiserver_cert_extra_sans,
               "extra SANs for the API server certificate, comma-separated")
      ->delimiter(',');
  c.add_option(
      "--control-plane-endpoint", f.control_plane_endpoint,
      "stable DNS name or address of the control plane; required for several control planes");
  c.add_option("--kubernetes-version", f.kubernetes_version,
               "Kubernetes version; default: the installed kubelet's");
  c.add_option("--image-repository", f.image_repository,
               "image repository; default: registry.k8s.io");
  c.add_option("--feature-gates", f.feature_gates, "kubeadm's feature gates, Name=true,…");
  c.add_option("--pod-network-cidr", f.pod_network_cidr, "pod address range");
  c.add_option("--service-cidr", f.service_cidr, "Service address range; default: 10.96.0.0/12");
  c.add_option("--service-dns-domain", f.service_dns_domain,
               "the Services' DNS domain; default: cluster.local");
}

void add_node_flags(CLI::App& c, InitFlags& f) {
  c.add_option("--config", f.config, "kubeadm configuration file");
  c.add_option("--cert-dir", f.cert_dir, "certificate directory; default: /etc/kubernetes/pki");
  c.add_option("--cri-socket", f.cri_socket, "socket of the container runtime; default: detected");
  c.add_option("--node-name", f.node_name, "node name; default: the host name");
  c.add_option("--patches", f.patches,
               "directory with patches for the generated manifests and configurations");
  c.add_option("--ignore-preflight-errors", f.ignore_preflight_errors,
               "checks whose errors become warnings, comma-separated, or \"all\"")
      ->delimiter(',');
  c.add_option("--skip-phases", f.skip_phases, "phases to skip, comma-separated")->delimiter(',');
  c.add_flag("--dry-run", f.dry_run, "show what would be done; change nothing");
}

void add_secret_flags(CLI::App& c, InitFlags& f) {
  c.add_option("--token", f.token, "bootstrap token to create; default: a random one");
  c.add_option("--token-ttl", f.token_ttl, "token lifetime (default 24h0m0s); 0 never expires");
  c.add_option("--certificate-key", f.certificate_key,
               "key (64 hex digits) that encrypts the uploaded certificates");
  c.add_flag("--upload-certs", f.upload_certs,
             "upload the control-plane certificates to the cluster");
  c.add_flag("--skip-certificate-key-print", f.skip_certificate_key_print,
             "do not print the certificate key");
  c.add_flag("--skip-token-print", f.skip_token_print, "do not print the token");
}

}  // namespace

void add_init_flags(CLI::App& command, InitOptions& options) {
  add_cluster_flags(command, options.flags);
  add_node_flags(command, options.flags);
  add_secret_flags(command, options.flags);
  command.add_option("--virtual-ip", options.virtual_ip,
                     "free address of this subnet that the control planes share as their endpoint; "
                     "needs keepalived");
  command
      .add_flag("--api-balancer", options.api_balancer,
                "balance the API servers on each node, with 127.0.0.1:7445 as the endpoint; needs "
                "haproxy")
      ->excludes("--virtual-ip");
  command.add_option("--initial-control-planes", options.initial_control_planes)
      ->delimiter(',')
      ->group("");  // for `kcluster apply`
  add_bundle_choice(command, options.bundle);
  command
      .add_option(
          "--profile", options.profile,
          "\"hardened\": audit log, CA-signed kubelet certificates, no anonymous access, TLS 1.2+")
      ->check(CLI::IsMember({"hardened"}));
  const auto kinds = encryption_kinds();
  command
      .add_flag("--encrypt-secrets{secretbox}", options.encrypt_secrets,
                "encrypt Secrets at rest with secretbox (default), aescbc or aesgcm")
      ->check(CLI::IsMember(std::vector<std::string>(kinds.begin(), kinds.end())));
  command
      .add_option("--pod-network", options.pod_network,
                  "none (default), calico[:RELEASE], flannel[:RELEASE], bridge, vxlan[:PORT], or a "
                  "manifest's path or https URL, with an optional #sha256=HEX; repeat it for "
                  "several manifests")
      ->type_name("MANIFEST");
  command
      .add_option("--tunnel-checksum-offload", options.tunnel_offload,
                  "whether vxlan uses checksum offload on machines without a vmxnet3 card; "
                  "default: true for a new tunnel, and otherwise what the cluster has")
      ->check(CLI::IsMember({"true", "false"}))
      ->type_name("BOOL");
  command
      .add_option("--network-policies", options.network_policies,
                  "whether bridge and vxlan enforce NetworkPolicies; default: true for a new "
                  "network, and otherwise what the cluster has")
      ->check(CLI::IsMember({"true", "false"}))
      ->type_name("BOOL");
}

}  // namespace kcluster
