#include "phases/offline/fetch_packages.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/text.h"
#include "bundle/oci.h"
#include "kubernetes/systems.h"
#include "machines/transport/remote.h"
#include "manifest/template.h"
#include "phases/setup/inputs.h"
#include "phases/setup/tool_directory.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

struct ResolvedPackage {
  BundledPackage package;
  std::string url;
};

/// The proxy's password reaches apt in a file that only the user can read.
void run_resolver(const std::vector<std::string>& arguments, const MachinesFile& file,
                  Ports& ports) {
  const ToolDirectory scratch("apt", ports);
  const auto proxy = downloads_through_file_proxy(file, ports)
                         ? proxy_environment(*file.setup.proxy, proxy_exceptions(file))
                         : Secret();
  ports.files.write(scratch.path() / "environment", proxy.reveal(), {0600, Secrecy::secret});
  ports.files.write(scratch.path() / "script",
                    std::string(find_template("setup-common.sh").text) +
                        std::string(find_template("bundle-packages.sh").text),
                    {});
  std::vector<std::string> argv{
      "env", kErrorFileVariable + ("=" + (scratch.path() / "error").string()),    "sh",
      "-c",  R"(set -a; . "$0/environment"; exec bash "$0/script" resolve "$@")", scratch.path()};
  argv.insert(argv.end(), arguments.begin(), arguments.end());
  auto outcome = ports.system.run(argv);
  require_success(
      ending_of(std::move(outcome), ports.files.read(scratch.path() / "error").value_or("")));
}

/// From lines of "NAME VERSION SIZE SHA256 URL".
std::vector<ResolvedPackage> parse_resolved(const std::string& text) {
  std::vector<ResolvedPackage> packages;
  for (const auto& line : split(trim(text), '\n')) {
    const auto words = split(line, ' ');
    if (words.size() != 5 || !oci::is_digest("sha256:" + words[3]))
      throw Error("apt names a package without its SHA-256: " + words.front(),
                  "use a mirror whose lists have SHA256 fields");
    Blob blob{"application/vnd.debian.binary-package", "sha256:" + words[3]};
    std::from_chars(words[2].data(), words[2].data() + words[2].size(), blob.size);
    packages.push_back({{words[0], words[1], blob}, words[4]});
  }
  return packages;
}

/// By "NAME VERSION", each package's paragraph without the fields that describe its file.
std::map<std::string, std::string> parse_controls(const std::string& text) {
  std::map<std::string, std::string> controls;
  std::string paragraph, name, version;
  for (const auto& line : split(text + "\n", '\n')) {
    const auto field = lower(line.substr(0, line.find(':')));
    if (field == "package") name = trim(line.substr(field.size() + 1));
    if (field == "version") version = trim(line.substr(field.size() + 1));
    if (line.empty())
      controls.emplace(fmt::format("{} {}", name, version), std::exchange(paragraph, ""));
    else if (field != "filename" && field != "size" && field != "md5sum" &&
             !field.starts_with("sha"))
      paragraph += line + "\n";
  }
  return controls;
}

std::string package_index(const std::vector<BundledPackage>& packages, const std::string& shown) {
  auto controls = parse_controls(shown);
  std::string index;
  for (const auto& [name, version, file] : packages) {
    const auto& control = controls[fmt::format("{} {}", name, version)];
    if (control.empty()) throw Error(fmt::format("apt does not describe {} {}", name, version));
    index += fmt::format("{0}Filename: {1}.deb\nSize: {2}\nSHA256: {1}\n\n", control,
                         oci::hex_part(file.digest), file.size);
  }
  return index;
}

DownloadSource source_at(const std::string& url, const Ports& ports) {
  const auto origin = url.substr(0, url.find('/', url.find("//") + 2));
  return {origin, [url, origin, &ports](Request request) {
            request.path = url.substr(origin.size());
            request.accept = "*/*";
            return download_server(origin, "", ports)->send(request);
          }};
}

}  // namespace

Path distribution_keyring(const std::string& system, const MachinesFile& file, const Files& files) {
  const auto name = find_system(system).value().id + "-archive-keyring.gpg";
  const auto beside = std::filesystem::absolute(file.source).parent_path();
  for (const auto& directory : {beside, Path("/usr/share/keyrings")})
    if (files.look(files.resolved(directory / name))) return directory / name;
  throw Error(
      fmt::format("this computer lacks the keys that check the packages for {}", system),
      fmt::format("copy /usr/share/keyrings/{} from such a system to {}", name, beside.string()),
      Exit::usage);
}

BundledSystem fetch_packages(const std::string& system, const std::vector<std::string>& requests,
                             const MachinesFile& file, Ports& ports, DownloadCache& cache) {
  const auto [id, codename, platform] = find_system(system).value();
  const auto directory = cache.directory() / "apt" / fmt::format("{}-{}", codename, platform);
  ports.files.make_dir(directory, 0700);
  std::vector<std::string> arguments{directory, id, codename, platform,
                                     distribution_keyring(system, file, ports.files)};
  for (const auto& [origin, mirror] : file.bundle_settings.apt_mirrors)
    arguments.insert(arguments.end(), {"--mirror", origin, mirror});
  arguments.insert(arguments.end(), requests.begin(), requests.end());
  run_resolver(arguments, file, ports);

  const auto resolved = parse_resolved(ports.files.read(directory / "files").value_or(""));
  BundledSystem bundled;
  for (const auto& each : resolved) cache.expect(bundled.packages.emplace_back(each.package).file);
  bundled.index = cache.add(
      package_index(bundled.packages, ports.files.read(directory / "controls").value_or("")));
  Error error("some packages for " + system + " could not be downloaded",
              "run the same command again; it keeps what it has");
  error.findings = download_each(
      resolved.size(), [&](std::size_t i) { return resolved[i].package.name; },
      [&](std::size_t i) {
        cache.download(resolved[i].package.file, {source_at(resolved[i].url, ports)});
      });
  if (!error.findings.empty()) throw error;
  return bundled;
}

}  // namespace kcluster
