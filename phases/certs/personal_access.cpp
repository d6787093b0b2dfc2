#include "phases/certs/personal_access.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/yaml.h"
#include "host/rfc3339.h"
#include "report/columns.h"

namespace kcluster {
namespace {

/// `ca` is the pin of the one that signs now; "": it is not known.
const char* state_of(const IssuedCredential& credential, const std::string& ca, Time now) {
  if (credential.is_revoked) return "revoked";
  if (credential.expires <= now) return "expired";
  return ca.empty() || credential.ca == ca ? "valid" : "previous CA";
}

Json credential_fields(const IssuedCredential& each, const AccessList& list, const std::string& ca,
                       Time now) {
  const auto grant = list.grant_of(each, now).value_or(UserGrant());
  return {{"id", each.id},
          {"name", each.name},
          {"identity", each.identity()},
          {"role", grant.role},
          {"namespaces", grant.namespaces},
          {"state", state_of(each, ca, now)},
          {"expires", rfc3339(each.expires)},
          {"issuedBy", each.issued_by}};
}

std::string day_of(Time time) { return split(rfc3339(time), 'T').front(); }

void warn_of_missing_namespaces(const UserGrant& grant, const std::string& apply, const Client& api,
                                const Tell& sink) {
  for (const auto& space : grant.namespaces)
    if (!api.get("/api/v1/namespaces/" + percent_encoded(space, "-")))
      tell(sink,
           {Event::Kind::warning, "",
            fmt::format("there is no namespace {}; once there is, `{}` gives the access to it",
                        space, apply)});
}

}  // namespace

AccessOutcome issue_user_kubeconfig(const std::string& name, Seconds lifetime,
                                    const Kubeconfig& cluster, const std::string& apply,
                                    AccessKeeper& keeper, const Tell& sink) {
  const auto users = keeper.read().users;
  if (!users.contains(name))
    throw Error("the cluster has no user \"" + name + "\"",
                "add that name with a role to `users` in the Machines file, and run: " + apply,
                Exit::usage);
  const auto& grant = users.at(name);
  warn_of_missing_namespaces(grant, apply, keeper.api, sink);
  IssuedCredential credential{.name = name};
  const auto config = keeper.issue(credential, lifetime, cluster);
  if (!config)
    throw Error("the CA's key is kept elsewhere, so no certificate can be signed here",
                "use single sign-on, or have that CA sign one");
  auto document = kubeconfig_json(*config);
  if (!grant.namespaces.empty())
    document["contexts"][0]["context"]["namespace"] = grant.namespaces.front();
  return {{"kubeconfig", nullptr, write_yaml(document)},
          {fmt::format("issued the credential {} of {} until {}: {}", credential.id, name,
                       day_of(credential.expires), grant_text(grant))}};
}

Result credentials_result(const Kubeconfig& admin, const AccessKeeper& keeper) {
  const auto list = keeper.read();
  const auto now = keeper.clock.now();
  const auto ca = signer_of(admin);
  std::vector<IssuedCredential> all;
  for (const auto& [id, each] : list.credentials) all.push_back(each);
  std::ranges::stable_sort(all, {}, [](auto& each) { return std::tie(each.name, each.issued); });
  Result result{"credentials", Json::array(), ""};
  Rows rows{{"NAME", "ID", "ACCESS", "UNTIL"}};
  for (const auto& each : all) {
    result.value.push_back(credential_fields(each, list, ca, now));
    const auto grant = list.grant_of(each, now);
    const auto* state = state_of(each, ca, now);
    if (grant)
      rows.push_back({each.name, each.id, grant_text(*grant),
                      std::string_view(state) == "valid" ? day_of(each.expires) : state});
  }
  for (const auto& [name, grant] : list.users)
    if (std::ranges::none_of(rows, [&own = name](auto& row) { return row.front() == own; }))
      rows.push_back({name, "-", grant_text(grant), "no kubeconfig"});
  result.words = (rows.size() > 1 ? columns(rows) : "nobody has a personal credential\n") +
                 "admin.conf, its copies and other certificates of the CA are not listed\n";
  return result;
}

AccessOutcome revoke_credentials(const std::vector<std::string>& who, bool dry_run,
                                 AccessKeeper& keeper) {
  std::map<std::string, IssuedCredential> named;
  const auto revoke = [&](AccessList& list) {
    for (const auto& word : who) {
      const auto found = list.revoke(word);
      if (found.empty())
        throw Error("no credential has the name or ID \"" + word + "\"",
                    "see them with `kcluster kubeconfig list`", Exit::usage);
      for (const auto& each : found) named[each.id] = each;
    }
  };
  auto list = keeper.read();
  if (dry_run)
    revoke(list);
  else
    list = keeper.change(revoke);
  AccessOutcome outcome{{"revoked", Json::array(), ""}};
  for (const auto& [id, each] : named) {
    outcome.result.value.push_back(credential_fields(each, list, "", keeper.clock.now()));
    outcome.changes.push_back(fmt::format("{} the credential {} of {}",
                                          dry_run ? "would revoke" : "revoked", id, each.name));
    outcome.result.words += outcome.changes.back() + "\n";
  }
  if (std::ranges::any_of(named, [](const auto& each) { return each.second.is_administrator; }))
    outcome.result.words += "whoever can still become root on a control plane can get a new one\n";
  return outcome;
}

}  // namespace kcluster
