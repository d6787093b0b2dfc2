#include "machines/access/own_credential.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

/// A certificate's common name has at most 64 characters.
std::string administrator_name(std::string name) {
  constexpr std::size_t kLongest = 40;
  std::ranges::replace_if(
      name, [](char each) { return each <= ' ' || each > '~' || each == ':'; }, '-');
  return name.substr(0, kLongest);
}

Kubeconfig with_user(Kubeconfig config, const Json& user) {
  config.certificate = unbase64(string_in(user, "/client-certificate-data")).value_or("");
  config.key =
      std::make_shared<const Secret>(unbase64(string_in(user, "/client-key-data")).value_or(""));
  return config;
}

/// nullopt: the kubeconfig has no certificate with its key.
std::optional<Certificate> held_certificate(const Kubeconfig& config) {
  const auto held = attempt([&] {
    const auto certificate = Certificate::parse(config.certificate, "").front();
    return std::pair(certificate, certificate.matches(Key::parse(config.key->reveal(), "")));
  });
  return held && held->second ? std::optional(held->first) : std::nullopt;
}

std::string words_on_previous_ca(const AccessList& list, const IssuedCredential& own, Time now) {
  std::set<std::string> names;
  for (const auto& [id, each] : list.credentials)
    if (id != own.id && each.ca != own.ca && list.grant_of(each, now)) names.insert(each.name);
  if (names.empty()) return {};
  return "the kubeconfigs of " + join(std::vector(names.begin(), names.end()), ", ") +
         " are from the previous CA; administrators get new ones with `kcluster apply`, and others "
         "with `kcluster kubeconfig user NAME`";
}

}  // namespace

OwnCredential own_credential(const Json& saved, const Kubeconfig& admin, AccessKeeper& keeper) {
  constexpr std::chrono::days kRenewal{30};
  const auto now = keeper.clock.now();
  const auto list = keeper.change([](AccessList&) {});
  const auto present = with_user(admin, saved);
  const auto held = held_certificate(present);
  const auto known = std::ranges::find_if(list.credentials, [&](const auto& each) {
    return held && held->subject().common_name == each.second.identity() &&
           each.second.is_administrator && list.grant_of(each.second, now);
  });
  IssuedCredential credential{.name = administrator_name(keeper.by), .is_administrator = true};
  if (known != list.credentials.end()) {
    const auto last = Certificate::parse(admin.authorities, "admin.conf").front().not_after();
    if (signer_of(present) == signer_of(admin) &&
        held->not_after() >= std::min(std::chrono::floor<Seconds>(now) + kRenewal, last))
      return {present};
    credential = known->second;
  }
  const auto previous_ca = credential.ca;
  const auto issued = keeper.issue(credential, kCredentialLifetime, admin);
  if (!issued)
    return {
        admin, "",
        "the CA's key is kept elsewhere, so this is admin.conf's own key, which cannot be revoked"};
  const bool has_new_ca = !previous_ca.empty() && previous_ca != credential.ca;
  return {*issued,
          (previous_ca.empty() ? "issued the credential " : "renewed the credential ") +
              credential.id + " of " + credential.name + ": cluster-admin",
          has_new_ca ? words_on_previous_ca(list, credential, now) : ""};
}

}  // namespace kcluster
