#pragma once
#include <optional>

#include "phases/reconfigure/plan/change.h"
#include "plan/machines/file_sets.h"
#include "ports/read_ports.h"

namespace kcluster {

inline constexpr const char* kContainerdConfig = "/etc/containerd/config.toml";

/// The edit that points containerd to the set's hosts files and gives it the set's logins; all
/// other lines stay. nullopt: none is needed. Throws Error where the user's own settings are in the
/// way.
std::optional<FileEdit> plan_containerd_config(const FileSet& set, const ReadPorts& ports);

/// Whether a config.toml has containerd read the directory that `registries` writes to.
bool names_hosts_directory(const std::string& text);

}  // namespace kcluster
