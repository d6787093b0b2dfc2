#include "phases/images/registry.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "bundle/oci.h"

namespace kcluster {
namespace {

constexpr Millis kLookupLimit{5000};
constexpr std::size_t kLargestManifest = 4U << 20;
constexpr const char* kManifestTypes =
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.docker.distribution.manifest.v2+json";

}  // namespace

std::string registry_of(const std::string& image) {
  const auto name = oci::full_name(image);
  return name.substr(0, name.find('/'));
}

bool registry_confirms(const std::string& image, const Dial& dial) {
  const auto host = registry_of(image), path = oci::full_name(image).substr(host.size());
  const auto colon = path.rfind(':');
  if (colon == path.npos || path.find('@') != path.npos) return false;
  Endpoint registry;
  registry.url = "https://" + host;
  registry.timeout = kLookupLimit;
  registry.largest_body = kLargestManifest;
  registry.location = Endpoint::Location::internet;
  Request request;
  request.path = "/v2" + path.substr(0, colon) + "/manifests/" + path.substr(colon + 1);
  request.accept = kManifestTypes;
  const auto response = attempt([&] { return dial(registry)->send(request); });
  // A captive portal answers everything with 200.
  return response && response->ok() && value_in(parse_json(response->body), "/schemaVersion") == 2;
}

}  // namespace kcluster
