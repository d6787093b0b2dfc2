#include "status/findings/revoked_access.h"

#include <algorithm>

#include "base/shell.h"
#include "kube/access/access_store.h"
#include "kube/access/bindings.h"

namespace kcluster {

HealthFindings revoked_access_findings(const Files& files, const Client& api, Time now) {
  const auto list = read_access({own_access_copy(files)}, api);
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

}  // namespace kcluster
