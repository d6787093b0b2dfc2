#include "status/findings/credentials.h"

#include <algorithm>

#include "base/shell.h"
#include "kube/access/access_store.h"
#include "kube/access/bindings.h"
#include "status/findings/node_certificates.h"

namespace kcluster {
namespace {

HealthFindings revoked_with_rights(const AccessList& list, const Client& api, Time now) {
  const auto is_revoked = [](const auto& each) { return each.second.is_revoked; };
  if (std::ranges::none_of(list.credentials, is_revoked)) return {};
  HealthFindings found;
  for (const auto& binding : due_bindings(list, api, now).to_delete) {
    const auto each = list.credentials.find(credential_of(binding));
    if (each == list.credentials.end() || !is_revoked(*each) ||
        std::ranges::count(found, each->first, &HealthFinding::subject) > 0)
      continue;
    const auto words = "kubeconfig revoke " + shell_word(each->first);
    found.push_back({HealthFinding::Severity::problem,
                     "revoked-access",
                     each->first,
                     "",
                     "a revoked credential of " + each->second.name + " has its rights again",
                     {"", "kcluster " + words, "", words}});
  }
  return found;
}

HealthFinding expiry_of(const IssuedCredential& credential, Time now) {
  const auto unused =
      "if nobody uses it, `kcluster kubeconfig revoke " + shell_word(credential.id) + "`; ";
  const auto words = "kubeconfig user " + shell_word(credential.name);
  return {HealthFinding::Severity::warning,
          kCredentialExpires,
          credential.name,
          "",
          "the kubeconfig of " + credential.name + " expires " + due_text(credential.expires, now),
          credential.is_administrator ? Remedy{unused + "else renew it there", "", "", "apply"}
                                      : Remedy{unused + "else issue a new one", "", "", words},
          credential.expires};
}

}  // namespace

HealthFindings expiring_credentials(const AccessList& list, Time now) {
  std::map<std::string, IssuedCredential> newest;
  for (const auto& [id, each] : list.credentials)
    if (list.grant_of(each, now) && each.expires > newest[each.name].expires)
      newest[each.name] = each;
  HealthFindings found;
  for (const auto& [name, each] : newest) {
    const bool is_short_lived = each.expires - each.issued <= 2 * kCertificateNotice;
    if (!is_short_lived && each.expires - now <= kCertificateNotice)
      found.push_back(expiry_of(each, now));
  }
  return found;
}

HealthFindings credential_findings(const Files& files, const Client& api, Time now) {
  const auto list = read_access({own_access_copy(files)}, api);
  auto found = revoked_with_rights(list, api, now);
  std::ranges::move(expiring_credentials(list, now), std::back_inserter(found));
  return found;
}

}  // namespace kcluster
