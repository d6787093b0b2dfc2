#include "phases/repair/kubelet_credentials.h"

#include "base/error.h"
#include "kubernetes/paths.h"
#include "kubernetes/services.h"
#include "manifest/kubelet_files.h"
#include "phases/certs/recover_kubelet.h"
#include "phases/join/kubelet_certificate.h"

namespace kcluster {

void replace_kubelet_certificate(const std::string& chain, const Secret& key, Ports& ports) {
  auto& files = ports.files;
  const auto now = ports.clock.now();
  const auto kubelet = kubelet_identity(files, now);
  const auto certificates = Certificate::parse(chain, "the new certificate");
  const auto parsed_key = Key::parse(key.reveal(), "the new key");
  if (const auto fault = certificate_fault(certificates, parsed_key, kubelet.node, now))
    throw Error("the kubelet cannot use its new certificate: " + *fault,
                "check the machine's clock: timedatectl");
  const Secret config(with_rotated_certificate(files.read(paths::kubelet_conf).value_or(""),
                                               kubelet.pki_folder + "/kubelet-client-current.pem"));
  put_kubelet_pair(kubelet.pki_folder, certificates, parsed_key, files, now);
  files.write(paths::kubelet_conf, config.reveal(), {0600, Secrecy::secret});
  ports.system.unit(kKubeletUnit, UnitAction::restart);
}

}  // namespace kcluster
