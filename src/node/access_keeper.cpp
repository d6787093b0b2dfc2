#include "node/access_keeper.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/attempt.h"
#include "base/text.h"
#include "host/random.h"
#include "node/certs/personal_certificate.h"
#include "pki/request.h"

namespace kcluster {

std::optional<Kubeconfig> AccessKeeper::issue(IssuedCredential& credential, Seconds lifetime,
                                              Kubeconfig cluster) {
  constexpr std::size_t kIdBytes = 6;
  if (credential.id.empty()) credential.id = hex(random_bytes(kIdBytes));
  const auto key = Key::make(Algorithm::ecdsa_p256);
  cluster.certificate = sign(request_pem({credential.identity(), {}}, {}, key), lifetime);
  if (cluster.certificate.empty()) return std::nullopt;
  cluster.user = credential.name;
  cluster.key = std::make_shared<const Secret>(key.pem());
  cluster.token.reset();
  credential.issued = clock.now();
  credential.expires = Certificate::parse(cluster.certificate, "the new one").front().not_after();
  credential.issued_by = by;
  credential.ca = signer_of(cluster);
  change([&](AccessList& list) { list.merge({.credentials = {{credential.id, credential}}}); });
  return cluster;
}

AccessKeeper own_access_keeper(Client api, Ports& ports) {
  return {std::move(api), [&ports] { return std::vector{writable_access_copy(ports.files)}; },
          [&ports](const std::string& request, Seconds lifetime) {
            return sign_personal_certificate(request, lifetime, ports.files, ports.clock.now());
          },
          ports.clock, user_and_host(ports)};
}

std::string user_and_host(const Ports& ports) {
  const auto host = ports.system.facts();
  auto user = ports.environment("SUDO_USER");
  if (!user) user = ports.environment("USER");
  return user.value_or(host.uid == 0 ? "root" : "user " + std::to_string(host.uid)) + "@" +
         host.hostname;
}

std::string signer_of(const Kubeconfig& config) {
  const auto pin = attempt([&] {
    const auto chain = Certificate::parse(config.certificate, "the kubeconfig");
    for (const auto& ca : Certificate::parse(config.authorities, "the kubeconfig"))
      if (!signature_fault(chain, ca)) return ca.pin();
    return std::string();
  });
  return pin.value.value_or("");
}

void restore_access(Client api, bool distrusts, Ports& ports) {
  const auto warn = [&](const std::string& text) {
    tell(ports.tell, {Event::Kind::warning, "access", text});
  };
  const auto done = attempt([&] {
    const auto copy = writable_access_copy(ports.files);
    if (copy.text.empty() && !distrusts) return;
    std::set<std::string> ended;
    change_access({copy}, api, ports.clock.now(), [&](AccessList& list) {
      for (auto& [id, each] : list.credentials)
        if (copy.text.empty() && !std::exchange(each.is_revoked, true)) ended.insert(each.name);
    });
    if (!ended.empty())
      warn("this machine cannot know who has lost access since the backup, so that of " +
           join(std::vector(ended.begin(), ended.end()), ", ") +
           " has ended; administrators get theirs with `kcluster apply`, and others with "
           "`kcluster kubeconfig user NAME`");
  });
  if (!done)
    warn("revoked credentials may work again: " + done.why +
         "; to end that: kcluster apply -f FILE");
}

}  // namespace kcluster
