#include "phases/offline/fetch_images.h"

#include <algorithm>
#include <deque>

#include "base/attempt.h"
#include "base/json_in.h"
#include "bundle/oci.h"
#include "http/tls_errors.h"
#include "phases/images/registry.h"

namespace kcluster {
namespace {

/// One image at one server, with the login that the server has asked for.
class RegistrySession {
 public:
  RegistrySession(RegistryEndpoint server, std::string image, const Ports& ports)
      : server_(std::move(server)), image_(std::move(image)), ports_(ports) {}

  DownloadSource source(const std::string& kind, const std::string& digest) {
    return {server_.origin() + server_.path, [this, kind, digest](Request request) {
              request.path = registry_path(server_, image_, kind, digest);
              request.accept = kind == "manifests" ? kManifestTypes : "*/*";
              return get(request);
            }};
  }

  std::atomic<bool> has_responded = false;

 private:
  /// It asks without credentials first, and again when a token has expired.
  Response get(const Request& request) {
    constexpr int kUnauthorized = 401, kForbidden = 403;
    std::unique_lock held(lock_);
    auto authorization = authorization_;
    held.unlock();
    auto response = send(server_.origin(), request, authorization);
    if (response.status == kUnauthorized || response.status == kForbidden) {
      if (!response.moved_to.empty()) return get_moved(request, response);
      authorization = log_in(response.headers["www-authenticate"], basic_authorization(server_));
      if (authorization.empty()) return response;
      response = send(server_.origin(), request, authorization);
      held.lock();
      authorization_ = authorization;
    }
    if (response.ok()) has_responded = true;
    return response;
  }

  /// The registry that it has moved to may want a token, but never gets this one's login.
  Response get_moved(Request request, const Response& refusal) const {
    const auto& url = refusal.moved_to;
    const auto path = url.find('/', std::string_view("https://").size());
    if (!url.starts_with("https://") || path == std::string::npos || url.find("/v2/", path) != path)
      return refusal;
    request.path = url.substr(path);
    auto response = send(url.substr(0, path), request, "");
    const auto token = response.ok() ? "" : log_in(response.headers["www-authenticate"], "");
    return token.empty() ? response : send(url.substr(0, path), request, token);
  }

  std::string log_in(const std::string& challenge, const std::string& login) const {
    if (!asks_for_token(challenge)) return login;
    const auto service = token_request(challenge, server_);
    const auto issued =
        send_patiently([&] { return send(service.origin, {.path = service.path}, login); }, ports_);
    require_download_status(issued, "its token service " + service.origin);
    return bearer_authorization(issued.body);
  }

  /// Its token service, or the storage that it redirects to, may have a public certificate.
  Response send(const std::string& origin, Request request,
                const std::string& authorization) const {
    if (!authorization.empty()) request.headers.push_back("Authorization: " + authorization);
    const auto with_ca = [&](const std::string& ca) {
      return download_server(origin, ca, ports_)->send(request);
    };
    try {
      return with_ca(server_.ca);
    } catch (const UntrustedCertificate&) {
      if (server_.ca.empty()) throw;
      if (auto response = attempt([&] { return with_ca(""); })) return *std::move(response.value);
      throw;
    }
  }

  RegistryEndpoint server_;
  std::string image_;
  const Ports& ports_;
  std::mutex lock_;
  std::string authorization_;
};

std::vector<RegistryEndpoint> servers_of(const std::string& image, const MachinesFile& file) {
  const auto name = registry_of(image);
  const auto listed = std::ranges::find(file.setup.registries, name, &Registry::name);
  if (listed == file.setup.registries.end())
    return {{name == "docker.io" ? "registry-1.docker.io" : name, ""}};
  auto servers = listed->mirrors;
  servers.push_back(listed->upstream);
  return servers;
}

/// The field is optional in OCI's formats.
std::string media_type_of(const Json& manifest) {
  if (auto type = string_in(manifest, "/mediaType"); !type.empty()) return type;
  return manifest.contains("manifests") ? oci::index_type
                                        : "application/vnd.oci.image.manifest.v1+json";
}

class ImageDownload {
 public:
  ImageDownload(std::string image, const MachinesFile& file, const Ports& ports)
      : name(std::move(image)), files_(ports.files) {
    for (auto& server : servers_of(name, file))
      sessions_.emplace_back(std::move(server), name, ports);
  }

  /// Downloads all but the layers.
  void resolve(const std::set<std::string>& architectures, DownloadCache& cache) {
    if (!oci::is_image_name(name)) throw Error("this is not the name of an image");
    const auto text = cache.download_text(sources("manifests", ""));
    const auto target = cache.add(text, media_type_of(parse_json(text)));
    if (name.find('@') != std::string::npos && !name.ends_with("@" + target.digest))
      throw Error("the registry sends a manifest with another digest");
    const auto read = [&](const Blob& blob) {
      download(blob, cache);
      auto bytes = files_.read(cache.path_of(blob)).value_or("");
      if (oci::digest_of(bytes) != blob.digest) files_.remove(cache.path_of(blob));
      return bytes;
    };
    for (const auto& platform : architectures)
      trees[platform] = follow_image(name, target, platform, read);
  }

  void download(const Blob& blob, DownloadCache& cache) {
    cache.download(blob,
                   sources(oci::is_manifest(blob.media_type) ? "manifests" : "blobs", blob.digest));
  }

  const std::string name;
  std::map<std::string, ImageTree> trees;  ///< by architecture

 private:
  /// A server that has the image comes first, so that a dead mirror is waited for only once.
  DownloadSources sources(const std::string& kind, const std::string& digest) {
    DownloadSources all;
    for (auto& session : sessions_)
      all.insert(session.has_responded ? all.begin() : all.end(), session.source(kind, digest));
    return all;
  }

  Files& files_;
  std::deque<RegistrySession> sessions_;
};

}  // namespace

std::vector<Finding> fetch_images(const std::vector<std::string>& names,
                                  const std::set<std::string>& architectures,
                                  const MachinesFile& file, const Ports& ports,
                                  DownloadCache& cache, SiteContents& contents) {
  std::deque<ImageDownload> images;
  for (const auto& name : names) images.emplace_back(name, file, ports);
  auto failures = download_each(
      images.size(), [&](std::size_t i) { return names[i]; },
      [&](std::size_t i) { images[i].resolve(architectures, cache); });
  if (!failures.empty()) return failures;
  std::vector<std::pair<ImageDownload*, Blob>> blobs;
  for (auto& image : images)
    for (const auto& [platform, tree] : image.trees) {
      contents.images[platform].push_back(tree);
      for (const auto& part : tree.blobs) {
        cache.expect(part.blob);
        blobs.emplace_back(&image, part.blob);
      }
    }
  // The largest first, so that none of them is left to run alone at the end.
  std::ranges::stable_sort(blobs, std::greater(),
                           [](const auto& each) { return each.second.size; });
  return download_each(
      blobs.size(), [&](std::size_t i) { return blobs[i].first->name; },
      [&](std::size_t i) { blobs[i].first->download(blobs[i].second, cache); });
}

}  // namespace kcluster
