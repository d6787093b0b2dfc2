#pragma once
#include <string>

#include "config/machine_setup.h"
#include "ports/read_ports.h"

/// What every client of a registry needs to know of its protocol (OCI distribution specification).
namespace kcluster {

inline constexpr const char* kManifestTypes =
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.docker.distribution.manifest.v2+json";

/// The host of the registry that an image comes from.
std::string registry_of(const std::string& image);

/// Where the server has the image's manifest, or else one of its "manifests" or "blobs" by digest.
std::string registry_path(const RegistryEndpoint& server, const std::string& image,
                          const std::string& kind = "manifests", const std::string& digest = {});

/// The value of an Authorization header; "" if the server has no credentials.
std::string basic_authorization(const RegistryEndpoint& server);
bool asks_for_token(const std::string& challenge);

struct TokenServiceRequest {
  std::string origin, path;
};
/// From a WWW-Authenticate header. Throws Error if the login would travel unencrypted.
TokenServiceRequest token_request(const std::string& challenge, const RegistryEndpoint& server);
/// The value of an Authorization header, from the token service's response. Throws Error.
std::string bearer_authorization(const std::string& body);

/// Asks the image's registry directly and anonymously. False proves nothing: the runtime may have a
/// mirror, a proxy or credentials that we lack.
bool registry_confirms(const std::string& image, const Dial& dial);

}  // namespace kcluster
