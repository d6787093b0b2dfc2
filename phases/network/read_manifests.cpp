#include "phases/network/read_manifests.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "http/tls_errors.h"
#include "kube/resource.h"
#include "pki/digest.h"
#include "plan/network_release.h"

namespace kcluster {

std::string user_authorities(const Ports& ports) {
  for (const auto* variable : {"CURL_CA_BUNDLE", "SSL_CERT_FILE"}) {
    const auto path = ports.environment(variable).value_or("");
    if (path.empty()) continue;
    if (auto text = ports.files.read(std::filesystem::absolute(path))) return *text;
    throw Error(fmt::format("{} names {}, which does not exist", variable, path),
                "correct the variable, or unset it", Exit::usage);
  }
  return {};
}

namespace {

constexpr std::chrono::minutes kDownloadLimit{5};

/// Whether a proxy, or the lack of one, may be the cause.
bool is_about_the_connection(const Error& error) {
  return dynamic_cast<const Silence*>(&error) != nullptr ||
         dynamic_cast<const UntrustedCertificate*>(&error) != nullptr ||
         dynamic_cast<const NoTls*>(&error) != nullptr;
}

Response fetch(const ManifestSource& source, const Ports& ports) {
  const auto& url = source.location;
  const auto path = std::min(url.find_first_of("/?", url.find("//") + 2), url.size());
  Endpoint server;
  server.url = url.substr(0, path);
  server.authorities = user_authorities(ports);
  server.timeout = kDownloadLimit;
  server.largest_body = kLargestManifest;
  server.location = Endpoint::Location::internet;
  try {
    return ports.http(server)->get(url.substr(path));
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    const std::string remedy = is_about_the_connection(error) || error.remedy.empty()
                                   ? "set https_proxy if this machine needs a proxy, and "
                                     "SSL_CERT_FILE for a CA that it does not trust"
                                   : error.remedy;
    throw Error(fmt::format("cannot download {}: {}", source.name(), error.what()),
                remedy + "; or download the manifest and name the file");
  }
}

std::string text_of(const ManifestSource& source, const Ports& ports) {
  if (source.is_url()) {
    auto response = fetch(source, ports);
    if (response.ok()) return std::move(response.body);
    throw Error(fmt::format("cannot download {}: the server responded with HTTP status {}",
                            source.name(), response.status),
                "check the URL");
  }
  if (ports.files.look(ports.files.resolved(source.location)).value_or(Stat()).size >
      kLargestManifest)
    throw Error(fmt::format("the manifest {} is larger than {} MiB", source.location,
                            kLargestManifest >> 20),
                "check that this is the right file", Exit::usage);
  if (auto text = ports.files.read(source.location)) return std::move(*text);
  throw Error(
      "the manifest " + source.location + " does not exist",
      "use the path or https URL of a manifest; a pod network may instead be just one of calico, "
      "flannel, bridge, vxlan and none",
      Exit::usage);
}

/// What `kubectl get -o yaml` prints besides the object. The owners of such an export may be gone,
/// and the garbage collector would then delete it at once.
void drop_server_fields(Json& object) {
  auto& metadata = object["metadata"];
  if (metadata.contains("uid")) {
    metadata.erase("ownerReferences");
    if (metadata.contains("annotations") && metadata["annotations"].is_object())
      for (const auto* key :
           {"kubectl.kubernetes.io/last-applied-configuration", "deployment.kubernetes.io/revision",
            "deprecated.daemonset.template.generation"})
        metadata["annotations"].erase(key);
    object.erase("status");
  }
  for (const auto* key : {"uid", "resourceVersion", "generation", "managedFields", "selfLink",
                          "deletionTimestamp", "deletionGracePeriodSeconds"})
    metadata.erase(key);
  if (value_in(metadata, "/creationTimestamp").is_string()) metadata.erase("creationTimestamp");
}

/// `place`: "FILE:LINE"
void add_object(Json object, const std::string& place, std::vector<Json>& objects) {
  if (string_in(object, "/kind").ends_with("List") && object.contains("items")) {
    for (const auto& item : list_in(object, "/items")) add_object(item, place, objects);
    return;
  }
  for (const auto& [pointer, key] : {std::pair{"/apiVersion", "apiVersion"},
                                     {"/kind", "kind"},
                                     {"/metadata/name", "metadata.name"}})
    if (string_in(object, pointer).empty())
      throw Error(fmt::format("{}: this is not a Kubernetes object: it has no {}", place, key),
                  "check that this is the manifest itself", Exit::usage);
  drop_server_fields(object);
  if (object.dump(-1, ' ', false, Json::error_handler_t::replace).size() > kLargestRequest)
    throw Error(fmt::format("{}: {} is larger than the {} MiB that the API server accepts", place,
                            object_title(object), kLargestRequest >> 20),
                "make that object smaller", Exit::usage);
  objects.push_back(std::move(object));
}

}  // namespace

NetworkManifest read_manifest(const ManifestSource& source, const Ports& ports) {
  const auto text = text_of(source, ports);
  NetworkManifest manifest{source.name(), hex(sha256(text)), {}};
  if (!source.sha256.empty() && manifest.sha256 != source.sha256)
    throw WrongChecksum(
        fmt::format("{} has the SHA-256 {}, not the expected one", manifest.name, manifest.sha256),
        "check that it is the version you mean before you change the checksum");
  if (trim(text).starts_with('<'))
    throw Error(manifest.name + " is a web page, not a manifest",
                "use the link to the raw file; on GitHub that is raw.githubusercontent.com",
                Exit::usage);
  manifest.objects = parse_objects(text, manifest.name);
  return manifest;
}

std::vector<Json> parse_objects(std::string_view text, const std::string& name,
                                GeneratedNames generated) {
  std::vector<Json> objects;
  for (auto& document : read_manifest_yaml(text, name)) {
    auto& object = document.root;
    const auto prefix = string_in(object, "/metadata/generateName");
    if (generated == GeneratedNames::allowed && !prefix.empty() &&
        string_in(object, "/metadata/name").empty())
      object["metadata"]["name"] = prefix + "*";
    add_object(std::move(object), fmt::format("{}:{}", name, document.line), objects);
  }
  return objects;
}

PodNetwork read_pod_network(const PodNetworkChoice& choice, const Ports& ports) {
  PodNetwork network{choice, {}};
  if (!choice.named.empty()) {
    const auto file = ports.files.look(ports.files.resolved(choice.sources.front().location));
    if (!file || file->kind == Stat::Kind::folder) return require_known_release(choice), network;
    network.choice.named = network.choice.release = "";
  }
  for (const auto& source : choice.sources) {
    network.manifests.push_back(read_manifest(source, ports));
    if (network.manifests.back().objects.empty())
      throw Error(source.name() + " contains no objects", "download it again", Exit::usage);
  }
  return network;
}

}  // namespace kcluster
