#pragma once
#include <string>

#include "config/machines.h"
#include "ports/ports.h"

/// What a Machines file refers to on the machine that reads it.
namespace kcluster {

/// With the user's home in place of a leading "~/".
std::string with_home(std::string path, const Ports& ports);

/// Throws Error (exit usage) that names `key` if there is no such file, or if it is too large.
std::string read_input(const std::string& path, const std::string& key, const Ports& ports);

/// Reads the passwords and CAs of `registries` and `proxy` into the file. Throws Error (exit
/// usage).
void read_download_logins(MachinesFile& file, const Ports& ports);
/// The same, and the sources of `files`. It adds the volumes that the control plane needs for them.
void read_setup_inputs(MachinesFile& file, const Ports& ports);

/// Whether the file's proxy applies to this machine's downloads: the user's own comes first.
bool downloads_through_file_proxy(const MachinesFile& file, const Ports& ports);
/// Ports that download accordingly. They refer to the file.
Ports with_file_proxy(const MachinesFile& file, Ports ports);

}  // namespace kcluster
