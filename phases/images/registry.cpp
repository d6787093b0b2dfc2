#include "phases/images/registry.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "bundle/oci.h"
#include "kubernetes/image_name.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

constexpr Millis kLookupLimit{5000};

/// Of `Bearer realm="https://…",service=name`.
std::string challenge_parameter(const std::string& challenge, const std::string& name) {
  const auto start = lower(challenge).find(name + "=");
  if (start == std::string::npos) return {};
  const auto value = challenge.substr(start + name.size() + 1);
  return value.starts_with('"') ? value.substr(1, value.find('"', 1) - 1)
                                : value.substr(0, value.find(','));
}

}  // namespace

std::string registry_of(const std::string& image) {
  const auto name = stored_image_name(image);
  return name.substr(0, name.find('/'));
}

std::string registry_path(const RegistryEndpoint& server, const std::string& image,
                          const std::string& kind, const std::string& digest) {
  const auto registry = registry_of(image);
  const auto name = stored_image_name(image).substr(registry.size() + 1);
  const auto end = name.find_first_of(":@");
  // The parameter is containerd's, for a mirror that serves several registries.
  return fmt::format("{}/{}/{}/{}?ns={}", registry_api_path(server), name.substr(0, end), kind,
                     digest.empty() ? name.substr(end + 1) : digest,
                     percent_encoded(registry, ".-"));
}

std::string basic_authorization(const RegistryEndpoint& server) {
  return server.credentials ? "Basic " + base64(basic_login(*server.credentials).reveal()) : "";
}

bool asks_for_token(const std::string& challenge) { return lower(challenge).starts_with("bearer"); }

TokenServiceRequest token_request(const std::string& challenge, const RegistryEndpoint& server) {
  const auto realm = challenge_parameter(challenge, "realm");
  if (!realm.starts_with("https://") && !(server.plain_http && realm.starts_with("http://")))
    throw Error("its token service does not use https");
  const auto split_at = std::min(realm.find_first_of("/?", realm.find("//") + 2), realm.size());
  auto path = realm.substr(split_at);
  for (const std::string name : {"service", "scope"})
    if (const auto value = challenge_parameter(challenge, name); !value.empty())
      path += fmt::format("{}{}={}", path.find('?') == std::string::npos ? '?' : '&', name,
                          percent_encoded(value, ".-_"));
  if (!path.starts_with('/')) path.insert(0, "/");
  return {realm.substr(0, split_at), path};
}

std::string bearer_authorization(const std::string& body) {
  const auto issued = parse_json(body);
  const auto token = string_in(issued, issued.contains("token") ? "/token" : "/access_token");
  if (token.empty() || std::ranges::any_of(token, [](char each) { return each <= ' '; }))
    throw Error("its token service returned no token");
  return "Bearer " + token;
}

bool registry_confirms(const std::string& image, const Dial& dial) {
  const auto host = registry_of(image), path = stored_image_name(image).substr(host.size());
  const auto colon = path.rfind(':');
  if (colon == path.npos || path.find('@') != path.npos) return false;
  Endpoint registry;
  registry.url = "https://" + host;
  registry.timeout = kLookupLimit;
  registry.largest_body = oci::largest_text;
  registry.location = Endpoint::Location::internet;
  Request request;
  request.path = "/v2" + path.substr(0, colon) + "/manifests/" + path.substr(colon + 1);
  request.accept = kManifestTypes;
  const auto response = attempt([&] { return dial(registry)->send(request); });
  // A captive portal answers everything with 200.
  return response && response->ok() && value_in(parse_json(response->body), "/schemaVersion") == 2;
}

}  // namespace kcluster
