#pragma once
#include "plan/network_manifest.h"
#include "ports/ports.h"

namespace kcluster {

/// The API objects in a manifest's text, with lists unpacked. Throws Error for anything else.
std::vector<Json> parse_objects(std::string_view text, const std::string& name);

/// Reads or downloads the manifests of the choice, if it has any. A download uses the proxy of the
/// environment, and the system's CAs or those of SSL_CERT_FILE or CURL_CA_BUNDLE. Throws Error for
/// one that cannot be had, has another checksum, or holds anything but API objects.
PodNetwork read_pod_network(const PodNetworkChoice& choice, const Ports& ports);

}  // namespace kcluster
