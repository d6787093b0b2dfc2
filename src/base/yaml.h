#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// One YAML document as a JSON tree, typed by Go's YAML 1.1 rules (on, yes, 0o17, 1_000 …);
/// quoted scalars stay strings.
struct YamlDocument {
  Json root;
  std::map<std::string, int> lines;  ///< JSON pointer of a key or element -> 1-based line
  int line = 1;                      ///< where the document begins
  /// By JSON pointer: how a number or a boolean was written, such as "0644" or "1.10".
  std::map<std::string, std::string> spellings = {};
};

/// All documents of a stream, empty ones left out. Throws Error (exit usage) naming "source:line" for
/// text that is not UTF-8 or not YAML, is too large, too deep, repeats a key, or expands aliases too far.
std::vector<YamlDocument> read_yaml(std::string_view text, std::string_view source);

/// The same for a file of API objects. It may have up to kLargestManifest bytes, because the API
/// server's limit is for each object.
std::vector<YamlDocument> read_manifest_yaml(std::string_view text, std::string_view source);
inline constexpr std::size_t kLargestManifest = 64u << 20;
inline constexpr std::size_t kLargestRequest = 3u << 20;  ///< bytes that an API server accepts

/// The one document of a text, a mapping; nullopt for any other number or kind. Throws as read_yaml.
std::optional<Json> one_mapping(std::string_view text, std::string_view source);
/// The first document, if it is a mapping: the kubelet reads no further in a static pod's manifest.
std::optional<Json> first_mapping(std::string_view text, std::string_view source);

/// Block style as sigs.k8s.io/yaml writes it: sorted keys, two spaces, sequences not indented below
/// their key; every string that YAML 1.1 would read as another type is quoted.
std::string write_yaml(const Json& root);

}  // namespace kcluster
