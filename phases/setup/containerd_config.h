#pragma once
#include <optional>

#include "phases/backup/observe/backup.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/machines/file_sets.h"
#include "ports/read_ports.h"

namespace kcluster {

/// The edit that points containerd to the set's hosts files and gives it the set's logins; all
/// other lines stay. nullopt: none is needed. Throws Error where the user's own settings are in the
/// way.
std::optional<FileEdit> plan_containerd_config(const FileSet& set, const ReadPorts& ports);

/// Whether a config.toml has containerd read the directory that `registries` writes to.
bool names_hosts_directory(const std::string& text);

/// `own`, a config.toml, with the registry settings of `archived`, which may be of another version
/// of the format. If that has none, containerd is pointed to the usual directory of hosts files.
std::string with_registry_settings(const std::string& own, const std::string& archived);
/// Whether a config.toml has mirrors, logins or TLS settings of registries in its own text.
bool has_inline_registries(const std::string& text);

}  // namespace kcluster
