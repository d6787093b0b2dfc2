#include "config/pod_network.h"

#include <algorithm>
#include <charconv>

#include "base/error.h"
#include "base/text.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {
namespace {

constexpr std::string_view kChecksumMark = "#sha256=", kSchemeEnd = "://";
constexpr std::size_t kChecksumDigits = 64;
constexpr std::string_view kVxlanWithPort = "vxlan:";
constexpr unsigned kVxlanPort = 4789;  // IANA's

/// 0 for any other network. Higher ports belong to NodePorts and to outgoing connections.
unsigned vxlan_port_of(const std::string& word) {
  constexpr unsigned kFirstNodePort = 30000;
  if (word == "vxlan") return kVxlanPort;
  if (!word.starts_with(kVxlanWithPort)) return 0;
  unsigned port = 0;
  const auto* end = word.data() + word.size();
  if (std::from_chars(word.data() + kVxlanWithPort.size(), end, port).ptr != end || port == 0 ||
      port >= kFirstNodePort)
    throw Error("invalid port in the pod network \"" + word + "\"",
                "use a UDP port below 30000, as in vxlan:8472", Exit::usage);
  return port;
}

void check_url(const ManifestSource& source) {
  const auto& url = source.location;
  const auto start = url.find(kSchemeEnd) + kSchemeEnd.size();
  const auto host = url.substr(start, url.find_first_of("/?", start) - start);
  if (host.find('@') != std::string::npos)
    throw Error("the URL of a manifest contains a user name or password",
                "download the manifest, and name the file", Exit::usage);
  if (!source.is_url() || host.empty())
    throw Error("the manifest " + url.substr(0, url.find('?')) + " is not an https URL",
                "use https://, or download the manifest and name the file", Exit::usage);
}

void note_named_network(const std::string& word, PodNetworkChoice& choice) {
  const auto name = word.substr(0, word.find(':'));
  if (releases_of(name).empty()) return;
  choice.named = name;
  if (word.size() > name.size()) choice.release = word.substr(name.size() + 1);
}

}  // namespace

ManifestSource parse_manifest_source(const std::string& word,
                                     const std::filesystem::path& directory) {
  const auto mark = word.rfind(kChecksumMark);
  ManifestSource source{word.substr(0, mark), ""};
  if (source.location.empty())
    throw Error("a manifest has no name", "use a path or an https URL", Exit::usage);
  if (source.location.find(kSchemeEnd) != std::string::npos)
    check_url(source);
  else
    source.location = std::filesystem::absolute(directory / source.location).lexically_normal();
  if (mark == std::string::npos) return source;
  source.sha256 = lower(word.substr(mark + kChecksumMark.size()));
  if (source.sha256.size() != kChecksumDigits ||
      source.sha256.find_first_not_of("0123456789abcdef") != std::string::npos)
    throw Error("invalid SHA-256 \"" + source.sha256 + "\" for " + source.name(),
                "use the 64 hex digits that sha256sum prints", Exit::usage);
  return source;
}

std::string ManifestSource::name() const {
  return is_url() ? location.substr(0, location.find('?')) : location;
}

std::vector<std::string> PodNetworkChoice::names() const {
  if (kind != PodNetworkChoice::Kind::manifest)
    return {kind == PodNetworkChoice::Kind::bridge ? builtin_network_name(vxlan_port) : "none"};
  if (!named.empty()) return {release.empty() ? named : named + ":" + release};
  std::vector<std::string> all;
  for (const auto& source : sources) all.push_back(source.name());
  return all;
}

std::string builtin_network_name(unsigned vxlan_port) {
  if (vxlan_port == 0) return "bridge";
  return vxlan_port == kVxlanPort ? "vxlan"
                                  : std::string(kVxlanWithPort) + std::to_string(vxlan_port);
}

PodNetworkChoice parse_pod_network(std::span<const std::string> words,
                                   const std::filesystem::path& directory) {
  PodNetworkChoice choice;
  for (const auto& word : words) {
    if (word.empty()) continue;
    choice.vxlan_port = vxlan_port_of(word);
    if (word != "none" && word != "bridge" && choice.vxlan_port == 0) {
      choice.kind = PodNetworkChoice::Kind::manifest;
      choice.sources.push_back(parse_manifest_source(word, directory));
      if (std::ranges::count(words, "") == std::ssize(words) - 1) note_named_network(word, choice);
      continue;
    }
    if (std::ranges::count(words, word) != std::ssize(words))
      throw Error("the pod network \"" + word + "\" cannot be combined with another one",
                  "name either none, bridge, vxlan, or the manifests of one network", Exit::usage);
    choice.kind = word == "none" ? PodNetworkChoice::Kind::none : PodNetworkChoice::Kind::bridge;
  }
  return choice;
}

}  // namespace kcluster
