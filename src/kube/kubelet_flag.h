#pragma once
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/files.h"

namespace kcluster {

struct KubeletFlag {
  std::string value, path;  ///< both empty if it is not set
};

/// The paths of the kubelet's unit and of its drop-ins, in the order in which systemd reads them.
std::vector<std::string> kubelet_unit_files(const Files& files);

/// The command line of the kubelet that systemd runs now; empty: none runs.
std::vector<std::string> kubelet_process_command(const Files& files);

/// Path and text of the kubelet's unit, its drop-ins and its environment files; the last one wins.
std::vector<std::pair<std::string, std::string>> kubelet_flag_files(const Files& files);

/// What the kubelet gets for a flag ("--node-ip") at its next start, from its unit, its drop-ins
/// and its environment files. systemd's variables and specifiers are not resolved.
KubeletFlag kubelet_flag(const Files& files, std::string_view flag);

/// The files that the kubelet's flags name, else the usual ones. Where its unit does not show a
/// flag, as behind a script, its process does.
std::string kubelet_config_file(const Files& files);
std::string kubelet_kubeconfig_file(const Files& files);

}  // namespace kcluster
