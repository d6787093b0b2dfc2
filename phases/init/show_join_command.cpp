#include "phases/init/show_join_command.h"

#include "base/error.h"
#include "base/program.h"
#include "kube/join_command.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

std::string kubeconfig_words() {
  return "Your Kubernetes control plane is ready.\n\n1. To use the cluster:\n\n     mkdir -p "
         "$HOME/.kube\n     sudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config\n     sudo "
         "chown $(id -u):$(id -g) $HOME/.kube/config\n\n";
}

const char* network_words(PodNetworkPlan::Kind network) {
  if (network == PodNetworkPlan::Kind::bridge)
    return "2. The pod network is installed (a bridge on each node). To watch the nodes become "
           "Ready:\n\n     kubectl get nodes --watch\n\n";
  if (network == PodNetworkPlan::Kind::manifest)
    return "2. The pod network is installed. To watch its pods and the nodes become "
           "Ready:\n\n     kubectl get pods --all-namespaces --watch\n\n";
  return "2. Install a pod network by applying its manifest:\n\n     kubectl apply -f "
         "NETWORK.yaml\n\n";
}

std::string pin_of(const std::string& path, const Files& files) {
  const auto pem = files.read(path);
  if (!pem) throw Error("there is no " + path, "kcluster init phase certs ca");
  return Certificate::parse(*pem, path).front().pin();
}

std::string join_words(const JoinFacts& facts, const JoinWords& worker) {
  auto words = "3. To add a worker, run this on it as root:\n\n" + join_command(worker) + "\n";
  if (!facts.endpoint_given)
    return words +
           "\n   To add control-plane nodes, first set a control-plane endpoint:\n   kcluster "
           "reconfigure endpoint HOST:PORT\n";
  words += facts.certificate_key ? "\n   To add a control plane:\n\n"
                                 : "\n   To add a control plane, upload the certificates (kcluster "
                                   "init phase upload-certs\n   --upload-certs prints the key for "
                                   "--certificate-key), then run on it:\n\n";
  return words + join_command(worker.for_control_plane(facts.certificate_key)) + "\n";
}

/// Scripts look for the first sentence, and take the last two lines as the worker's command.
std::string words_for_scripts(const JoinFacts& facts, const JoinWords& worker) {
  std::string words =
      "Your Kubernetes control-plane has initialized successfully!\n\nTo use it:\n\n  export "
      "KUBECONFIG=/etc/kubernetes/admin.conf\n\n";
  if (facts.endpoint_given)
    words += "To add a control plane:\n\n  " +
             join_command(worker.for_control_plane(facts.certificate_key)) + "\n\n";
  return words + "To add a worker:\n\n" + join_command(worker) + "\n";
}

}  // namespace

JoinFacts join_facts(const InitPlan& plan) {
  JoinFacts facts{plan.api_balancer ? plan.api.local_url : plan.server, plan.certificates.folder + "/ca.crt"};
  facts.endpoint_given = plan.endpoint_given;
  facts.network = plan.pod_network.kind;
  if (plan.show_token && !plan.tokens.tokens.empty()) {
    const auto& token = plan.tokens.tokens.front();
    facts.token = token.bearer();
  }
  if (plan.certificates_uploaded && plan.show_certificate_key)
    facts.certificate_key = plan.certificate_key;
  return facts;
}

void show_join_command(const JoinFacts& facts, const Files& files, Report& report) {
  const JoinWords worker{facts.server, facts.token, {pin_of(facts.ca_certificate, files)}};
  const auto words = called_as_kubeadm() ? words_for_scripts(facts, worker)
                                         : kubeconfig_words() + network_words(facts.network) +
                                               join_words(facts, worker);
  report.results.push_back({"joinCommand", join_command(worker), words});
}

void show_certificate_key(const Secret& key, Report& report) {
  if (called_as_kubeadm())  // scripts take the last line
    return report.results.push_back(
        {"certificateKey", key.reveal(),
         "[upload-certs] Using certificate key:\n" + key.reveal() + "\n"});
  report.results.push_back(
      {"certificateKey", key.reveal(),
       "The certificates stay in the Secret kubeadm-certs for two hours; their key:\n\n     " +
           key.reveal() + "\n\n"});
}

}  // namespace kcluster
