#include <algorithm>
#include <map>

#include "base/json_in.h"
#include "base/text.h"
#include "config/machines_reader.h"
#include "config/syntax.h"

namespace kcluster {
namespace {

constexpr const char* kNameLetters = "abcdefghijklmnopqrstuvwxyz0123456789._-";

bool consists_of(const std::string& text, const std::string& letters) {
  return text.find_first_not_of(letters) == std::string::npos;
}

class DownloadsDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    for (const auto& pointer : items_of("/registries")) registry(pointer);
    if (value_in(yaml_.root, "/proxy").is_object()) proxy(file_.setup.proxy.emplace());
  }

 private:
  std::optional<Credentials> credentials(const std::string& owner) {
    const auto pointer = owner + "/credentials";
    if (!value_in(yaml_.root, pointer).is_object()) return std::nullopt;
    Credentials found{at(pointer + "/username"), local_file(pointer + "/passwordFile"),
                      at(pointer + "/passwordEnv")};
    if (found.username.empty() || found.username.find(':') != std::string::npos)
      invalid(pointer + "/username", "user name", "use one without a colon");
    if (found.password_file.empty() == found.password_variable.empty())
      faults_.error(yaml_, pointer, "needs exactly one of passwordFile and passwordEnv",
                    "name the file or the variable that holds the password");
    return found;
  }

  /// Never quotes a URL that holds a password.
  RegistryEndpoint server_url(const std::string& pointer, const char* example) {
    const auto url = at(pointer);
    if (url.find('@') != std::string::npos) {
      faults_.error(yaml_, pointer, "the URL contains a user name or password",
                    "move them to `credentials: {username: NAME, passwordFile: FILE}`");
      return {};
    }
    const bool plain = url.starts_with("http://");
    const auto rest = plain || url.starts_with("https://") ? url.substr(url.find("//") + 2) : "";
    const auto slash = std::min(rest.find('/'), rest.size());
    RegistryEndpoint server{lower(rest.substr(0, slash)), rest.substr(slash), plain};
    while (server.path.ends_with('/')) server.path.pop_back();
    if (!parse_host_port(server.host) || !consists_of(server.path, std::string(kNameLetters) + "/"))
      invalid(pointer, "URL", std::string("use one such as ") + example);
    return server;
  }

  /// The runtimes keep credentials and CAs by host.
  void access(const std::string& pointer, RegistryEndpoint& server) {
    server.ca_file = local_file(pointer + "/caFile");
    server.credentials = credentials(pointer);
    if (server.plain_http && !server.ca_file.empty())
      faults_.error(yaml_, pointer + "/caFile", "is not used with plain HTTP", "remove it");
    for (const std::string key : {"/credentials", "/caFile"}) {
      const auto& given = value_in(yaml_.root, pointer + key);
      if (given.is_null()) continue;
      const auto& first =
          settings_of_hosts_.emplace(server.host + key, pointer + key).first->second;
      if (value_in(yaml_.root, first) != given)
        faults_.error(yaml_, pointer + key, "differs from " + path_of(first) + " for the same host",
                      "use the same for all: a runtime keeps one for each host");
    }
  }

  RegistryEndpoint mirror(const std::string& pointer) {
    auto server = server_url(pointer + "/url", "https://harbor.example.com/PROJECT");
    if (server.path == "/v2" || server.path.starts_with("/v2/")) server.path.erase(0, 3);
    access(pointer, server);
    return server;
  }

  void registry(const std::string& pointer) {
    Registry entry{at(pointer + "/name"), {}, {}, at(pointer + "/testImage")};
    auto& all = file_.setup.registries;
    if (!parse_host_port(entry.name) || std::ranges::count(all, entry.name, &Registry::name) > 0)
      invalid(pointer + "/name", "registry",
              "name each registry once, as image names do: docker.io, registry.example.com:5000");
    for (const auto& each : items_of(pointer + "/mirrors")) entry.mirrors.push_back(mirror(each));
    entry.upstream = {entry.name == "docker.io" ? "registry-1.docker.io" : entry.name, "",
                      value_in(yaml_.root, pointer + "/plainHTTP") == true};
    access(pointer, entry.upstream);
    const auto& image = entry.test_image;
    if (!image.empty() && (!image.starts_with(entry.name + "/") ||
                           !consists_of(lower(image), std::string(kNameLetters) + "/:@[]")))
      invalid(pointer + "/testImage", "image", "use its full name: " + entry.name + "/NAME:TAG");
    all.push_back(std::move(entry));
  }

  std::string proxy_url(const std::string& pointer) {
    if (at(pointer).empty()) return {};
    const auto server = server_url(pointer, "http://proxy.example.com:3128");
    // Without a port, curl and apt would choose different ones.
    if (const auto parts = parse_host_port(server.host);
        parts && (parts->port.empty() || !server.path.empty()))
      invalid(pointer, "proxy", "use a host and a port, such as http://proxy.example.com:3128");
    return server.origin();
  }

  void proxy(ProxySettings& settings) {
    settings.http = proxy_url("/proxy/http");
    settings.https = proxy_url("/proxy/https");
    if (settings.https.empty()) settings.https = settings.http;
    if (settings.http.empty()) settings.http = settings.https;
    if (settings.http.empty()) invalid("/proxy/http", "", "add the proxy's URL");
    settings.credentials = credentials("/proxy");
    for (const auto& list : texts_at("/proxy/noProxy"))
      for (const auto& word : split(list, ',')) {
        auto entry = lower(trim(word));
        if (entry.starts_with("*.")) entry.erase(0, 1);
        if (!consists_of(entry, std::string(kNameLetters) + ":/"))
          faults_.error(yaml_, "/proxy/noProxy", "invalid exception \"" + entry + "\"",
                        "use host names, domains such as .example.com, addresses or CIDRs");
        if (!entry.empty()) settings.no_proxy.push_back(entry);
      }
  }

  std::map<std::string, std::string> settings_of_hosts_;  ///< where each was first given
};

}  // namespace

void decode_downloads(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  DownloadsDecoder(yaml, file, faults).decode();
}

}  // namespace kcluster
