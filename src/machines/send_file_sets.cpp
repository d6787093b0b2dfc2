#include "machines/send_file_sets.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/memory_stream.h"
#include "machines/login.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

constexpr int kBadRequest = 400, kUnauthorized = 401, kForbidden = 403, kNotFound = 404,
              kProxyLoginRequired = 407;

constexpr const char* kManifestTypes =
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.docker.distribution.manifest.v2+json";

std::vector<std::string> exceptions_of(const MachinesFile& file, const SeenMachine& machine) {
  return proxy_exceptions(file, machine.spec.address, machine.facts->networks);
}

std::string socket_of(const MachinesFile& file, const SeenMachine& machine) {
  if (machine.is_member()) return machine.facts->kubelet_socket;
  const auto& configured = file.config.init.node.cri_socket;
  return configured.empty() ? socket_of_runtime(runtime_to_set_up(file, machine)) : configured;
}

FileSet set_named(const std::string& name, const MachinesFile& file, const SeenMachine& machine) {
  if (name == kFilesSet) return files_set(file, machine.spec);
  if (name == kRegistriesSet) return registries_set(file, socket_of(file, machine));
  return proxy_set(file, exceptions_of(file, machine), socket_of(file, machine));
}

/// A proxy checks the login before it finds out that the name does not exist.
void check_proxy(const ProxySettings& proxy, Remote& remote) {
  for (const auto& url : std::set{proxy.http, proxy.https}) {
    const auto fetch = [&](const std::string& target) {
      return remote.call(
          "fetch", {{"url", target}, {"path", "/"}, {"proxy", proxy_url(proxy, url)->reveal()}});
    };
    auto response = fetch("http://kcluster-proxy-check.invalid");
    // Its DNS server may be slow to give up on that name; it can always resolve its own.
    if (value_in(response, "/unreachable") == true) response = fetch(url);
    if (response.contains("failure"))
      throw Error(fmt::format("the proxy {} does not work from there: {}", url,
                              string_in(response, "/failure")),
                  "check `proxy`, and that the machine can reach it");
    if (response.at("status") == kProxyLoginRequired || response.at("status") == kUnauthorized)
      throw Error(fmt::format("the proxy {} {}", url,
                              proxy.credentials ? "refuses the credentials" : "needs credentials"),
                  "check proxy.credentials");
  }
}

/// Where a server keeps the image's manifest; without an image, its API's root.
std::string manifest_path_at(const RegistryEndpoint& server, const std::string& image) {
  if (image.empty()) return "/v2/";
  const auto name = image.substr(image.find('/') + 1);
  const auto digest = name.find('@');
  const auto end = std::min({digest, name.find(':'), name.size()});
  const auto reference = digest != std::string::npos ? name.substr(digest + 1)
                         : end < name.size()         ? name.substr(end + 1)
                                                     : "latest";
  return fmt::format("/v2{}/{}/manifests/{}", server.path, name.substr(0, end), reference);
}

class RegistryCheck {
 public:
  RegistryCheck(const MachinesFile& file, const SeenMachine& machine, Remote& remote)
      : file_(file), exceptions_(exceptions_of(file, machine)), remote_(remote) {}

  /// Before anything changes. A registry that the cluster can start without may run in that very
  /// cluster, so it need not respond yet.
  void check(const Registry& registry, const std::function<void(const std::string&)>& warn) const {
    const auto servers = configured_servers(registry);
    const bool needed = !test_image(registry, file_).empty();
    std::vector<std::string> faults;
    bool any_may_work = false;
    for (const auto& server : servers) {
      const auto response = ask(server, "");
      const auto fault = fault_in(response, server, "");
      if (!fault.empty()) faults.push_back(fault);
      any_may_work |= fault.empty() || (!needed && value_in(response, "/unreachable") == true);
    }
    if (!any_may_work)
      throw Error(fmt::format("it cannot pull from {}: {}", registry.name, join(faults, "; ")),
                  "check that entry of `registries`: url, caFile and credentials");
    for (const auto& fault : faults) warn("a source of " + registry.name + " fails: " + fault);
  }

  /// A line for each endpoint that cannot serve its registry's test image.
  std::string explain_failed_pull() const {
    std::string lines;
    for (const auto& registry : file_.setup.registries) {
      const auto image = test_image(registry, file_);
      if (image.empty()) continue;
      for (const auto& server : configured_servers(registry))
        if (const auto fault = fault_in(ask(server, image), server, image); !fault.empty())
          lines += "\n  " + fault;
    }
    return lines;
  }

 private:
  Json ask(const RegistryEndpoint& server, const std::string& image) const {
    Json request{{"url", server.origin()},
                 {"path", manifest_path_at(server, image)},
                 {"ca", server.ca},
                 {"accept", kManifestTypes}};
    if (server.credentials)
      request["headers"].push_back("Authorization: Basic " +
                                   base64(basic_login(*server.credentials).reveal()));
    if (const auto proxy = proxy_to(server.origin(), file_, exceptions_))
      request["proxy"] = proxy->reveal();
    return remote_.call("fetch", request);
  }

  /// "": none that one request can show. Only the runtime asks for a token.
  static std::string fault_in(const Json& response, const RegistryEndpoint& server,
                              const std::string& image) {
    const auto name = server.origin() + server.path;
    if (response.contains("failure")) return name + ": " + string_in(response, "/failure");
    const int status = response.at("status");
    if (status < kBadRequest || lower(string_in(response, "/challenge")).starts_with("bearer"))
      return {};
    if (status == kUnauthorized || status == kForbidden)
      return name + (server.credentials ? " refuses the credentials" : " needs credentials");
    if (status == kNotFound) return image.empty() ? "" : name + " does not have " + image;
    return fmt::format("{} responds with HTTP status {}", name, status);
  }

  const MachinesFile& file_;
  std::vector<std::string> exceptions_;
  Remote& remote_;
};

}  // namespace

void preview_file_sets(const MachinesFile& file, SeenMachine& machine, Remote& remote) {
  for (const std::string name : {kProxySet, kRegistriesSet, kFilesSet}) {
    const auto set = set_named(name, file, machine);
    if (set.files.empty() && std::ranges::count(machine.facts->file_sets, name) == 0) continue;
    const auto preview = remote.call("preview-files", {{"set", file_set_document(set)}});
    // A new machine proves its registries, also if it has their files from an earlier cluster.
    if (preview.at("due") == true || (!set.test_images.empty() && !machine.is_member()))
      machine.due_file_sets[name] = {preview.at("paths"), preview.at("restarts"),
                                     preview.at("removed")};
  }
}

void find_due_file_sets(const MachinesFile& file, SeenMachine& machine, Remote& remote,
                        const Fleet& fleet) {
  preview_file_sets(file, machine, remote);
  if (file.setup.proxy && machine.due_file_sets.contains(kProxySet))
    check_proxy(*file.setup.proxy, remote);
  if (!machine.due_file_sets.contains(kRegistriesSet) && !machine.due_file_sets.contains(kProxySet))
    return;
  for (const auto& registry : file.setup.registries)
    RegistryCheck(file, machine, remote).check(registry, [&](const std::string& text) {
      fleet.warn(machine.spec.name, text);
    });
}

void send_file_set(const std::string& name, const MachinesFile& file, const SeenMachine& machine,
                   Remote& remote) {
  try {
    remote.call("write-files", {{"set", file_set_document(set_named(name, file, machine))}});
  } catch (const Unreachable&) {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (const Error& error) {
    if (name != kRegistriesSet) throw;
    throw Error(error.what() + RegistryCheck(file, machine, remote).explain_failed_pull(),
                error.remedy);
  }
}

void pass_files_to_reconfigure(std::vector<std::string>& words, const MachinesFile& file,
                               const SeenMachine& machine, Remote& remote) {
  if (!machine.due_file_sets.contains(kFilesSet)) return;
  const auto path = remote.call("spool").get<std::string>() + "/files.json";
  const Secret text(file_set_document(files_set(file, machine.spec)).dump());
  remote.upload(MemoryBytes(text.reveal()), path);
  words.push_back("--files=" + path);
}

}  // namespace kcluster
