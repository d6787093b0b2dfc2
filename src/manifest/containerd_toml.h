#pragma once
#include <string>
#include <string_view>
#include <vector>

/// The registry settings in the text of containerd's config.toml. Edits keep all other lines.
namespace kcluster {

inline constexpr std::string_view kLoginsBegin = "# BEGIN logins written by kcluster apply\n",
                                  kLoginsEnd = "# END logins written by kcluster apply\n";

/// Without comments, blanks and quotes.
std::vector<std::string> bare_toml_lines(const std::string& text);

/// It has another name in each version of the file's format.
std::string registry_table(const std::vector<std::string>& lines);

/// Whether a config.toml has containerd read the directory that `registries` writes to.
bool names_hosts_directory(const std::string& text);

/// `own`, a config.toml, with the registry settings of `archived`, which may be of another version
/// of the format. If that has none, containerd is pointed to the usual directory of hosts files.
std::string with_registry_settings(const std::string& own, const std::string& archived);
/// Whether a config.toml has mirrors, logins or TLS settings of registries in its own text.
bool has_inline_registries(const std::string& text);

}  // namespace kcluster
