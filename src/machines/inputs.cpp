#include "machines/inputs.h"

#include <fmt/format.h>

#include "base/error.h"
#include "pki/certificate.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

/// The content travels in one message, and stands twice in a change's journal.
constexpr std::size_t kLargestSource = 8U << 20;

void read_password(std::optional<Credentials>& credentials, const Ports& ports) {
  if (!credentials) return;
  const auto& variable = credentials->password_variable;
  auto text = variable.empty() ? read_input(credentials->password_file, "passwordFile", ports)
                               : ports.environment(variable).value_or("");
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  if (text.empty())
    throw Error(variable.empty()
                    ? "the passwordFile " + credentials->password_file + " is empty"
                    : "the variable " + variable + " of passwordEnv is not set, or is empty",
                "put the password of " + credentials->username + " into it", Exit::usage);
  credentials->password = std::make_shared<const Secret>(std::move(text));
}

/// Only the certificates go to the machines, also from a file that holds a key as well.
void read_access(RegistryEndpoint& server, const Ports& ports) {
  read_password(server.credentials, ports);
  if (server.ca_file.empty()) return;
  server.ca.clear();
  for (const auto& each :
       Certificate::parse(read_input(server.ca_file, "caFile", ports), server.ca_file))
    server.ca += each.pem();
}

}  // namespace

std::string read_input(const std::string& path, const std::string& key, const Ports& ports) {
  auto place = path;
  if (place.starts_with("~/")) place.replace(0, 1, ports.environment("HOME").value_or("/root"));
  const auto stat =
      place.starts_with('/') ? ports.files.look(ports.files.resolved(place)) : std::nullopt;
  if (stat && stat->kind != Stat::Kind::folder) return ports.files.read(place).value_or("");
  throw Error(fmt::format("the {} {} {}", key, place, stat ? "is a directory" : "does not exist"),
              "name a file on this machine; a relative path starts at the Machines file",
              Exit::usage);
}

void read_setup_inputs(MachinesFile& file, const Ports& ports) {
  auto& setup = file.setup;
  if (setup.proxy) read_password(setup.proxy->credentials, ports);
  for (auto& registry : setup.registries) {
    read_access(registry.upstream, ports);
    for (auto& mirror : registry.mirrors) read_access(mirror, ports);
  }
  for (auto& spec : setup.files) {
    if (spec.source.empty()) continue;
    spec.content = std::make_shared<const Secret>(read_input(spec.source, "source", ports));
    if (spec.content->size() > kLargestSource)
      throw Error(
          fmt::format("the source {} is larger than {} MiB", spec.source, kLargestSource >> 20),
          "`files` is for configuration; install programs from a package", Exit::usage);
  }
  add_file_volumes(file);
}

bool downloads_through_file_proxy(const MachinesFile& file, const Ports& ports) {
  return file.setup.proxy && !ports.environment("https_proxy") && !ports.environment("HTTPS_PROXY");
}

Ports with_file_proxy(const MachinesFile& file, Ports ports) {
  if (!downloads_through_file_proxy(file, ports)) return ports;
  ports.http = [&file, dial = ports.http](Endpoint server) {
    server.proxy = proxy_to(server.url, file, proxy_exceptions(file));
    return dial(server);
  };
  return ports;
}

}  // namespace kcluster
