#include <algorithm>

#include "base/error.h"
#include "node/certs/authority.h"
#include "node/certs/generate.h"
#include "pki/table.h"

namespace kcluster {

void order_keys(const CertificatesPlan& plan, std::span<const std::string_view> due,
                const Files& files) {
  const auto is_missing = [&](std::string_view name) {
    if (name == service_account_name) return !files.look(plan.service_account_key);
    return plan.has(name) && !files.look(plan.row(name).certificate) &&
           !files.look(plan.row(name).key);
  };
  if (plan.keys) plan.keys->order(static_cast<std::size_t>(std::ranges::count_if(due, is_missing)));
}

void service_account(const CertificatesPlan& plan, Files& files) {
  auto key = read_key(files, plan.service_account_key);
  const auto existing = files.read(plan.service_account_public);
  if (!key && existing)
    throw Error(plan.service_account_key + " is missing, the key of " + plan.service_account_public,
                "restore it, or remove the public key to have both created");
  if (key && existing) {
    if (key->matches_public(*existing, plan.service_account_public)) return;
    throw Error(
        plan.service_account_public + " is not the public key of " + plan.service_account_key,
        "remove it to have it created from the private key");
  }
  if (!key) {
    key = new_key(plan.keys, plan.algorithm);
    write_key(files, plan.service_account_key, *key);
  }
  files.write(plan.service_account_public, key->public_pem(), {0600, Secrecy::open});
}

}  // namespace kcluster
