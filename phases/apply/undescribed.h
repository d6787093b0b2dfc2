#pragma once
#include <set>
#include <string>
#include <vector>

#include "config/types.h"
#include "phases/reconfigure/running_settings.h"
#include "ports/ports.h"

namespace kcluster {

/// What this control plane has beyond the printed file, so that a machine made from that file would
/// lack it: one sentence each, without secrets. `config` is the file's for this node. Left out are
/// the `stale` settings, which have notes of their own, and the paths in the file's `files`.
std::vector<std::string> undescribed(const Config& config, const std::vector<StaleSetting>& stale,
                                     const std::set<std::string>& managed, const Ports& ports);

}  // namespace kcluster
