#pragma once
#include <optional>
#include <set>
#include <string>

#include "base/json.h"
#include "host/clock.h"
#include "host/files.h"

/// A node whose disk for local-path is short of space says so in an annotation of its own Node.
namespace kcluster {

/// By default the kubelet evicts pods below 15 %, and deleted volumes have to go before that.
inline constexpr int kShortPercent = 20;

struct DiskReport {
  int free_percent = 0;
  std::set<std::string> volumes = {};  ///< whose directories were on that disk
  Time time = {};
};

/// nullopt: the disk has enough space, or no volume.
std::optional<DiskReport> measure_volume_disk(const Files& files, Time now);

/// nullopt removes the Node's report.
void set_disk_report(Json& node, const std::optional<DiskReport>& report);

/// nullopt: the Node has none, or one that is invalid or not recent.
std::optional<DiskReport> disk_report_of(const Json& node, Time now);

}  // namespace kcluster
