#include "phases/certs/token_secrets.h"

#include <set>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/objects.h"

namespace kcluster {
namespace {

std::vector<Json> token_secrets(const Client& api) {
  return api.list("/api/v1/secrets?fieldSelector=type%3Dkubernetes.io%2Fservice-account-token");
}

/// The controller manager fills an emptied Secret with a token of the present key.
void reissue(Json secret, Client& api, const Tell& sink) {
  secret.update({{"apiVersion", "v1"}, {"kind", "Secret"}});
  api.change(api.path_of(secret), [](Json& live) {
    if (live.contains("data")) live["data"].erase("token");
  });
  tell(sink, {Event::Kind::warning, object_title(secret),
              "it gets a new token; replace the copies that you keep elsewhere"});
}

/// From the token's header; empty if it has none.
std::string key_id(const Json& secret) {
  const auto token = unbase64(string_in(secret, "/data/token")).value_or("");
  const auto header = unbase64(token.substr(0, token.find('.'))).value_or("");
  return string_in(parse_json(header), "/kid");
}

}  // namespace

void reissue_all_tokens(Client& api, const Tell& sink) {
  for (const auto& secret : token_secrets(api)) reissue(secret, api, sink);
}

void reissue_tokens_of_retired_keys(Client& api, const Tell& sink) {
  const auto secrets = token_secrets(api);
  if (secrets.empty()) return;
  const auto key_set = api.get("/openid/v1/jwks").value_or(Json());
  std::set<std::string> trusted;
  for (const auto& key : list_in(key_set, "/keys")) trusted.insert(string_in(key, "/kid"));
  if (trusted.empty()) return;  // it publishes none if its issuer is no https URL
  for (const auto& secret : secrets)
    if (const auto id = key_id(secret); !id.empty() && !trusted.contains(id))
      reissue(secret, api, sink);
}

}  // namespace kcluster
