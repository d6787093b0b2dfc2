#pragma once
#include <optional>
#include <string>
#include <vector>

#include "config/machines.h"
#include "ports/ports.h"

/// The bundle that a Machines file names, on the machine that reads the file.
namespace kcluster {

/// Checks its signature and every byte, and puts it into the file. Throws Error.
void open_file_bundle(MachinesFile& file, const Ports& ports);

/// What a bundle knows a chart from a repository by, as it knows a manifest by its URL.
std::string chart_source(const AddonSpec& addon);
/// nullopt: the file has no such bundle, or that lacks it.
std::optional<std::string> bundled_download(const std::string& source, const MachinesFile& file);

/// The names of those that would have to be downloaded, although the file is offline. Readers leave
/// them out, so that the run's refusal can list them together with all else that is missing.
std::vector<std::string> unbundled(const std::vector<ManifestSource>& sources,
                                   const MachinesFile& file);
std::vector<std::string> unbundled(const AddonSpec& addon, const MachinesFile& file);

/// Ports that get the file's manifests: out of its bundle, or through its proxy. They refer to the
/// file.
Ports with_file_downloads(const MachinesFile& file, Ports ports);

}  // namespace kcluster
