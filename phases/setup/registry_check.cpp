#include "phases/setup/registry_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "phases/images/registry.h"
#include "phases/setup/agent_calls.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

constexpr int kOk = 200, kBadRequest = 400, kUnauthorized = 401, kForbidden = 403, kNotFound = 404;

/// Where a server keeps the image's manifest; without an image, its API's root.
std::string manifest_path_at(const RegistryEndpoint& server, const std::string& image) {
  const auto root = registry_api_path(server);
  return image.empty() ? root.substr(0, (root + "/").find("/v2/")) + "/v2/"
                       : registry_path(server, image);
}

bool is_denied(const agent::Fetched& response) {
  return response.status == kUnauthorized || response.status == kForbidden;
}

class MirrorCheck {
 public:
  MirrorCheck(const RegistryEndpoint& server, std::string image, const MachinesFile& file,
              const std::vector<std::string>& exceptions, Remote& remote)
      : server_(server),
        image_(std::move(image)),
        file_(file),
        exceptions_(exceptions),
        remote_(remote) {}

  /// It asks without credentials first: some registries deny those without a challenge.
  agent::Fetched ask() const {
    const auto path = manifest_path_at(server_, image_);
    auto response = fetch(server_.origin(), path, "", server_.ca);
    if (!is_denied(response)) return response;
    const auto challenge = response.challenge;
    if (!asks_for_token(challenge))
      return server_.credentials ? fetch(server_.origin(), path, basic(), server_.ca) : response;
    auto issued = ask_for_token(challenge);
    // Without an image there is no scope, which a token service may refuse as well.
    if (image_.empty() && !issued.failure &&
        (!server_.credentials || issued.status != kUnauthorized))
      return {kOk};
    if (issued.status != kOk) return issued;
    const auto token = attempt([&] { return bearer_authorization(issued.body); });
    if (!token) return {.failure = token.why};
    return fetch(server_.origin(), path, *token, server_.ca);
  }

  /// "": it works.
  std::string fault_in(const agent::Fetched& response) const {
    const auto name = server_.origin() + server_.path;
    if (response.failure) return name + ": " + *response.failure;
    const int status = response.status;
    if (is_denied(response) && !server_.credentials) return name + " needs credentials";
    if (is_denied(response))
      return name + " refuses the credentials" + (image_.empty() ? "" : " for " + image_);
    if (status == kNotFound && !image_.empty()) return name + " does not have " + image_;
    if (status == kNotFound && server_.path.empty()) return name + " is not a registry";
    if (status >= kBadRequest && status != kNotFound)
      return fmt::format("{} responds with HTTP status {}", name, status);
    if (status == kOk && !image_.empty() && !parse_json(response.body).contains("schemaVersion"))
      return name + " returns something other than the manifest of " + image_;
    return {};
  }

 private:
  std::string basic() const { return basic_authorization(server_); }

  agent::Fetched ask_for_token(const std::string& challenge) const {
    const auto request = attempt([&] { return token_request(challenge, server_); });
    if (!request) return {.failure = request.why};
    const auto& [origin, path] = *request;
    auto response = fetch(origin, path, basic(), server_.ca);
    if (response.failure && !server_.ca.empty())  // it may have a public certificate
      response = fetch(origin, path, basic(), "");
    if (response.failure)
      response.failure = "its token service " + origin + ": " + *response.failure;
    return response;
  }

  agent::Fetched fetch(const std::string& origin, const std::string& path,
                       const std::string& authorization, const std::string& ca) const {
    agent::FetchRequest request{origin, path, ca};
    if (origin == server_.origin() && path.find("/manifests/") != std::string::npos)
      request.accept = kManifestTypes;
    if (!authorization.empty()) request.headers.push_back("Authorization: " + authorization);
    request.proxy = proxy_to(origin, file_, exceptions_);
    return remote_.call(agent::fetch, request);
  }

  const RegistryEndpoint& server_;
  std::string image_;
  const MachinesFile& file_;
  const std::vector<std::string>& exceptions_;
  Remote& remote_;
};

}  // namespace

/// A registry that the cluster can start without may run in that very cluster, so it need not
/// respond yet.
std::vector<std::string> check_registry(const Registry& registry, const MachinesFile& file,
                                        const std::vector<std::string>& exceptions,
                                        Remote& remote) {
  const auto image = test_image(registry, file);
  std::vector<std::string> faults;
  bool any_may_work = false;
  for (const auto& server : configured_servers(registry)) {
    const MirrorCheck check(server, image, file, exceptions, remote);
    const auto response = check.ask();
    const auto fault = check.fault_in(response);
    if (!fault.empty()) faults.push_back(fault);
    any_may_work |= fault.empty() || (image.empty() && response.unreachable);
  }
  if (!any_may_work)
    throw Error(fmt::format("it cannot pull from {}: {}", registry.name, join(faults, "; ")),
                "check that entry of `registries`: url, caFile and credentials");
  for (auto& fault : faults) fault.insert(0, "a source of " + registry.name + " fails: ");
  if (image.empty() && !registry.mirrors.empty())
    faults.push_back("the mirrors of " + registry.name +
                     " are not tested with an image; give the registry a testImage");
  return faults;
}

}  // namespace kcluster
