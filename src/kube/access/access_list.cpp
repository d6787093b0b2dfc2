#include "kube/access/access_list.h"

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

Json credential_json(const IssuedCredential& each) {
  return {{"name", each.name},
          {"administrator", each.is_administrator},
          {"issued", rfc3339(each.issued)},
          {"expires", rfc3339(each.expires)},
          {"issuedBy", each.issued_by},
          {"ca", each.ca},
          {"revoked", each.is_revoked}};
}

IssuedCredential credential_in(const std::string& id, const Json& fields) {
  const auto time = [&](const char* key) {
    return parse_time(string_in(fields, key)).value_or(Time());
  };
  return {id,
          string_in(fields, "/name"),
          value_in(fields, "/administrator") == true,
          time("/issued"),
          time("/expires"),
          string_in(fields, "/issuedBy"),
          string_in(fields, "/ca"),
          value_in(fields, "/revoked") != false};
}

}  // namespace

std::optional<UserGrant> AccessList::grant_of(const IssuedCredential& credential, Time now) const {
  if (credential.is_revoked || credential.expires <= now) return std::nullopt;
  if (credential.is_administrator) return UserGrant{"cluster-admin"};
  const auto user = users.find(credential.name);
  return user == users.end() ? std::nullopt : std::optional(user->second);
}

void AccessList::merge(const AccessList& other) {
  if (other.generation > generation) {
    users = other.users;
    generation = other.generation;
  }
  for (const auto& [id, theirs] : other.credentials) {
    auto& own = credentials.try_emplace(id, theirs).first->second;
    own.is_revoked |= theirs.is_revoked;
    if (theirs.issued <= own.issued) continue;
    own.issued = theirs.issued;  // its holder has had it signed again
    own.expires = std::max(own.expires, theirs.expires);
    own.ca = theirs.ca;
  }
}

void AccessList::set_users(const UserGrants& wanted) {
  if (wanted != users) ++generation;
  users = wanted;
  for (auto& [id, each] : credentials)
    each.is_revoked |= !each.is_administrator && !users.contains(each.name);
}

std::vector<IssuedCredential> AccessList::revoke(const std::string& who) {
  std::vector<IssuedCredential> named;
  for (auto& [id, each] : credentials) {
    if (who != id && who != each.name && who != each.identity() &&
        !(each.is_administrator && each.name.starts_with(who + "@")))
      continue;
    each.is_revoked = true;
    named.push_back(each);
  }
  return named;
}

void AccessList::drop_expired(Time now) {
  constexpr std::chrono::days kClockError{30};  // a wrong clock must not lose a revocation
  std::erase_if(credentials,
                [&](const auto& each) { return each.second.expires + kClockError < now; });
}

std::string grant_text(const UserGrant& grant) {
  return grant.role + " in " +
         (grant.namespaces.empty() ? "the cluster" : join(grant.namespaces, ", "));
}

std::string access_list_text(const AccessList& list) {
  Json fields{
      {"generation", list.generation}, {"users", Json::object()}, {"credentials", Json::object()}};
  for (const auto& [name, grant] : list.users)
    fields["users"][name] = {{"role", grant.role}, {"namespaces", grant.namespaces}};
  for (const auto& [id, each] : list.credentials) fields["credentials"][id] = credential_json(each);
  return fields.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

AccessList parse_access_list(const std::string& text, const std::string& where) {
  if (text.empty()) return {};
  const auto fields = parse_json(text);
  const auto &generation = value_in(fields, "/generation"), &users = value_in(fields, "/users"),
             &credentials = value_in(fields, "/credentials");
  if (!generation.is_number_unsigned() || !users.is_object() || !credentials.is_object())
    throw Error(where + " is not a valid list of who has access",
                "delete it; the next `kcluster apply` writes it again from the other copies");
  AccessList list{.generation = generation.get<std::int64_t>()};
  for (const auto& [name, grant] : users.items()) {
    auto& user = list.users[name] = {string_in(grant, "/role")};
    for (const auto& space : list_in(grant, "/namespaces"))
      user.namespaces.push_back(string_in(space, ""));
  }
  for (const auto& [id, each] : credentials.items()) list.credentials[id] = credential_in(id, each);
  return list;
}

}  // namespace kcluster
