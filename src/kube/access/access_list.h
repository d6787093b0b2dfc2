#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/clock.h"
#include "kubernetes/user_grant.h"

/// Kubernetes revokes no certificate. So each one has a user name that no other ever has, and gets
/// its rights from bindings to that name. Revoking it deletes those.
namespace kcluster {

struct IssuedCredential {
  std::string id;
  std::string name;  ///< of `users`; an administrator's is USER@HOST
  bool is_administrator = false;
  Time issued{}, expires{};
  std::string issued_by = {};
  std::string ca = {};  ///< the pin of the CA that has signed it
  bool is_revoked = false;

  /// Its user name, as the audit log shows it.
  std::string identity() const { return "kcluster:" + name + ":" + id; }
};

/// The cluster has it in a ConfigMap, and each control plane on its disk, where a restore does not
/// reach. Copies can be merged in any order, and a revocation outlasts every merge.
struct AccessList {
  UserGrants users;
  std::int64_t generation = 0;                          ///< of `users`; the higher one counts
  std::map<std::string, IssuedCredential> credentials;  ///< by ID

  bool empty() const { return generation == 0 && credentials.empty(); }
  /// What it may do now; nullopt: nothing.
  std::optional<UserGrant> grant_of(const IssuedCredential& credential, Time now) const;

  void merge(const AccessList& other);
  /// Revokes the credentials of those who are no longer among them.
  void set_users(const UserGrants& wanted);
  /// `who` is an ID, a name, or the USER of an administrator's name. Returns those that it names,
  /// also if they were revoked before.
  std::vector<IssuedCredential> revoke(const std::string& who);
  void drop_expired(Time now);
};

/// "edit in shop, web", or "view in the cluster".
std::string grant_text(const UserGrant& grant);

std::string access_list_text(const AccessList& list);
/// "" is an empty list. Throws Error for what is none; `where` is named in it.
AccessList parse_access_list(const std::string& text, const std::string& where);

}  // namespace kcluster
