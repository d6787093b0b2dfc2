#pragma once
#include "base/error.h"
#include "plan/network_manifest.h"
#include "ports/ports.h"

namespace kcluster {

/// A manifest does not have the SHA-256 that its source names.
class WrongChecksum : public Error {
 public:
  using Error::Error;
};

/// Whether an object may have only a generateName. It then gets that prefix and "*" as its name.
enum class GeneratedNames { refused, allowed };

/// The API objects in a manifest's text, with lists unpacked and without the fields that a server
/// adds. Of a key that stands twice the last one counts. Throws Error for anything but objects.
std::vector<Json> parse_objects(std::string_view text, const std::string& name,
                                GeneratedNames generated = GeneratedNames::refused);

/// The CAs that CURL_CA_BUNDLE or SSL_CERT_FILE names; "": the system's count.
std::string user_authorities(const Ports& ports);

/// Reads or downloads it. A download uses the proxy of the environment, and the system's CAs or
/// those of SSL_CERT_FILE or CURL_CA_BUNDLE. Throws Error if it cannot be had, has another
/// checksum, or holds anything but API objects.
NetworkManifest read_manifest(const ManifestSource& source, const Ports& ports);

/// The manifests of the choice, if it has any. None of them may be empty. A network that is chosen
/// by its name gets none yet (named_network.h), unless there is a file of that name.
PodNetwork read_pod_network(const PodNetworkChoice& choice, const Ports& ports);

}  // namespace kcluster
