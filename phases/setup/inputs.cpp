#include "phases/setup/inputs.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/text.h"
#include "base/utf16.h"
#include "node/home.h"
#include "pki/certificate.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

/// The content travels in one message, and stands twice in a change's journal.
constexpr std::size_t kLargestSource = 8U << 20;
constexpr std::size_t kLargestInput = 256U << 20, kLargestPassword = 64U << 10,
                      kLargestCa = 4U << 20;
constexpr const char* kCheckFile = "check that this is the right file";

std::string read_up_to(std::size_t largest, const std::string& remedy, const std::string& path,
                       const std::string& key, const Ports& ports) {
  const auto place = with_home(path, ports);
  const auto stat =
      place.starts_with('/') ? ports.files.look(ports.files.resolved(place)) : std::nullopt;
  if (!stat || stat->kind == Stat::Kind::folder)
    throw Error(fmt::format("the {} {} {}", key, place, stat ? "is a directory" : "does not exist"),
                "name a file on this machine; a relative path starts at the Machines file",
                Exit::usage);
  if (stat->size > largest)
    throw Error(fmt::format("the {} {} is larger than {}", key, place, size_limit_text(largest)),
                remedy, Exit::usage);
  return ports.files.read(place).value_or("");
}

/// Editors add a byte order mark and blank lines. Blanks beside other characters may be meant.
std::string without_editors_marks(const std::string& saved) {
  auto text = from_utf16(saved).value_or(saved);
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  auto lines = split(text, '\n');
  std::erase_if(lines, [](const std::string& line) { return trim(line).empty(); });
  text = join(lines, "\n");
  while (text.ends_with('\r')) text.pop_back();
  return text;
}

void read_password(std::optional<Credentials>& credentials, const Ports& ports) {
  if (!credentials) return;
  const auto& variable = credentials->password_variable;
  auto text = variable.empty() ? read_up_to(kLargestPassword, kCheckFile,
                                            credentials->password_file, "passwordFile", ports)
                               : ports.environment(variable).value_or("");
  text = without_editors_marks(text);
  if (text.empty())
    throw Error(variable.empty()
                    ? "the passwordFile " + credentials->password_file + " is empty"
                    : "the variable " + variable + " of passwordEnv is not set, or is empty",
                "put the password of " + credentials->username + " into it", Exit::usage);
  credentials->password = std::make_shared<const Secret>(std::move(text));
}

void read_secret_url(SecretUrl& url, const Ports& ports) {
  if (url.value || !url.is_given()) return;
  const auto text =
      without_editors_marks(url.file.empty() ? ports.environment(url.variable).value_or("")
                                             : read_up_to(kLargestPassword, kCheckFile, url.file,
                                                          url.key + "File", ports));
  const auto source = url.file.empty()
                          ? fmt::format("the variable {} of {}Env", url.variable, url.key)
                          : fmt::format("the {}File {}", url.key, url.file);
  if (!is_web_url(trim(text)))
    throw Error(
        source + (text.empty() ? " is not set, or is empty" : " is not one http or https URL"),
        "put the URL into it, and nothing else", Exit::usage);
  url.value = std::make_shared<const Secret>(std::string(trim(text)));
}

/// Only the certificates go to the machines, also from a file that holds a key as well.
void read_access(RegistryEndpoint& server, const Ports& ports) {
  read_password(server.credentials, ports);
  if (server.ca_file.empty()) return;
  server.ca.clear();
  const auto text = read_up_to(kLargestCa, kCheckFile, server.ca_file, "caFile", ports);
  for (const auto& each : Certificate::parse(text, server.ca_file)) server.ca += each.pem();
}

}  // namespace

std::string with_home(std::string path, const Ports& ports) {
  if (path.starts_with("~/")) path.replace(0, 1, home_directory(ports));
  return path;
}

std::string read_input(const std::string& path, const std::string& key, const Ports& ports) {
  return read_up_to(kLargestInput, kCheckFile, path, key, ports);
}

void read_download_logins(MachinesFile& file, const Ports& ports) {
  auto& setup = file.setup;
  if (setup.proxy) read_password(setup.proxy->credentials, ports);
  for (auto& registry : setup.registries) {
    read_access(registry.upstream, ports);
    for (auto& mirror : registry.mirrors) read_access(mirror, ports);
  }
}

void read_setup_inputs(MachinesFile& file, const Ports& ports) {
  read_download_logins(file, ports);
  if (file.notify) {
    read_secret_url(file.notify->url, ports);
    read_secret_url(file.notify->heartbeat, ports);
  }
  for (auto& spec : file.setup.files) {
    if (spec.source.empty()) continue;
    spec.content = std::make_shared<const Secret>(
        read_up_to(kLargestSource, "`files` is for configuration; install programs from a package",
                   spec.source, "source", ports));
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
