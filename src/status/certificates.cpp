#include "status/certificates.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "pki/certificate.h"
#include "pki/table.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

CertificateStatus of_leaf(const std::string& file, const std::string& pem) {
  const auto leaf = Certificate::parse(pem, file).front();
  return {file, leaf.not_after(), leaf.is_authority(), leaf.not_before()};
}

/// nullopt: there is no such file, or no certificate in it.
std::optional<CertificateStatus> of_file(const std::string& path, const Files& files) {
  const auto pem = files.read(path);
  return pem ? std::optional(of_leaf(path, *pem)) : std::nullopt;
}

std::optional<CertificateStatus> of_kubeconfig(const std::string& path, const Files& files) {
  if (!files.look(path)) return std::nullopt;
  const auto config = read_kubeconfig(path, files);
  if (config.certificate.empty()) return std::nullopt;
  auto status = of_leaf(path, config.certificate);
  status.rotates =
      path == paths::kubelet_conf && !embedded_certificate(files.read(path).value_or(""), path);
  return status;
}

Json kubelet_settings(const Files& files) {
  return first_mapping(files.read(kubelet_config_file(files)).value_or(""), "it").value_or(Json());
}

bool asks_for_serving_certificate(const Files& files) {
  return attempt([&] { return value_in(kubelet_settings(files), "/serverTLSBootstrap") == true; })
      .value.value_or(false);
}

}  // namespace

std::string certificates_directory(const Files& files) {
  const auto command = attempt([&] { return component_command("kube-apiserver", files); });
  std::vector<Path> used;
  for (const auto* flag : {flag_names::client_ca_file, flag_names::tls_cert_file})
    if (command) used.emplace_back(flag_value(*command, flag).value_or(""));
  attempt([&] {
    used.emplace_back(string_in(kubelet_settings(files), "/authentication/x509/clientCAFile"));
  });
  // Any of these settings may name a file of the user's in another directory.
  for (const auto& file : used)
    if (file.is_absolute() && (file.filename() == "ca.crt" || file.filename() == "apiserver.crt"))
      return file.parent_path();
  return paths::pki;
}

std::vector<CertificateStatus> node_certificates(const Files& files,
                                                 std::vector<std::string>& unseen) {
  std::vector<CertificateStatus> found;
  const auto add = [&](auto&& look) {
    const auto seen = attempt(look);
    if (!seen)
      unseen.push_back(seen.why);
    else if (*seen)
      found.push_back(**seen);
  };
  const auto directory = certificates_directory(files);
  for (const auto& row : certificate_table())
    add([&] {
      return of_file(directory + "/" + std::string(row.file) + ".crt", files);
    });
  for (const auto* path : kControlPlaneKubeconfigs) add([&] { return of_kubeconfig(path, files); });
  add([&] {  // with serverTLSBootstrap; nobody verifies the one that a kubelet signs itself
    const auto path = std::string(paths::kubelet) + "/pki/kubelet-server-current.pem";
    auto serving = asks_for_serving_certificate(files) ? of_file(path, files) : std::nullopt;
    if (serving) serving->rotates = true;
    return serving;
  });
  std::stable_sort(found.begin(), found.end(),
                   [](const auto& a, const auto& b) { return a.expires < b.expires; });
  return found;
}

}  // namespace kcluster
