#include "config/pod_network.h"

#include <algorithm>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr std::string_view kChecksumMark = "#sha256=", kSchemeEnd = "://";
constexpr std::size_t kChecksumDigits = 64;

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

}  // namespace

ManifestSource parse_manifest_source(const std::string& word,
                                     const std::filesystem::path& directory) {
  const auto mark = word.rfind(kChecksumMark);
  ManifestSource source{word.substr(0, mark), ""};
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
    return {kind == PodNetworkChoice::Kind::bridge ? "bridge" : "none"};
  std::vector<std::string> all;
  for (const auto& source : sources) all.push_back(source.name());
  return all;
}

PodNetworkChoice parse_pod_network(std::span<const std::string> words,
                                   const std::filesystem::path& directory) {
  PodNetworkChoice choice;
  for (const auto& word : words) {
    if (word.empty()) continue;
    if (word != "none" && word != "bridge") {
      choice.kind = PodNetworkChoice::Kind::manifest;
      choice.sources.push_back(parse_manifest_source(word, directory));
      continue;
    }
    if (std::ranges::count(words, word) != std::ssize(words))
      throw Error("the pod network \"" + word + "\" cannot be combined with another one",
                  "name either none, or bridge, or the manifests of one network", Exit::usage);
    choice.kind = word == "bridge" ? PodNetworkChoice::Kind::bridge : PodNetworkChoice::Kind::none;
  }
  return choice;
}

}  // namespace kcluster
