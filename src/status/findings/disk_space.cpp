#include "status/findings/disk_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/shell.h"
#include "base/size_text.h"
#include "base/text.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;
using Words = std::vector<std::string>;

constexpr std::int64_t kMebibyte = 1 << 20;

/// Beyond the default threshold, the user has moved it or the node has DiskPressure.
Fill fill_of_disk(std::int64_t total, std::int64_t free) {
  const auto used = total - free, threshold = total - total / 10;
  return {used, used < threshold ? threshold : total};
}

bool is_nearly_full(Fill fill) {
  constexpr std::int64_t kAmple = 2048 * kMebibyte;
  return fill.limit - fill.used < std::min(fill.limit / 20, kAmple);
}

std::string node_of(const std::string& disk) { return disk.substr(0, disk.find(':')); }

std::int64_t size_of(const Words& paths, const System& system) {
  if (paths.empty()) return 0;
  Words command{"du", "--one-file-system", "--summarize", "--block-size=1", "--"};
  command.insert(command.end(), paths.begin(), paths.end());
  std::int64_t total = 0;
  for (const auto& line : split(system.ask(command).out, '\n')) {
    std::int64_t bytes = 0;
    std::from_chars(line.data(), line.data() + line.size(), bytes);
    total += bytes;
  }
  return total;
}

/// kubeadm copies etcd's data before each upgrade, and never removes a copy.
Removable copies_of_kubeadm(const Files& files, const System& system) {
  const auto directory = Path(paths::kubernetes) / "tmp";
  Words copies;
  for (const auto& name : files.list(directory).value_or(Words{}))
    if (name.starts_with("kubeadm-backup-etcd-")) copies.push_back(directory / name);
  return {"kubeadm's old copies of etcd", size_of(copies, system),
          fmt::format("rm -r --one-file-system {}/kubeadm-backup-etcd-*", directory.string())};
}

}  // namespace

DiskFills own_disks(const std::string& node, const Files& files) {
  Words directories{paths::kubelet, "/var/lib/containerd", "/var/lib/containers/storage"};
  attempt([&] {
    if (const auto data = flag_value(component_command("etcd", files), "data-dir"))
      directories.push_back(*data);
  });
  DiskFills disks;
  std::set<std::uint64_t> devices;
  for (const auto& directory : directories)
    attempt([&] {
      if (!files.look(directory)) return;
      const auto space = files.space(directory);
      if (space.total > 0 && devices.insert(space.device).second)
        disks[node + ":" + directory] = fill_of_disk(static_cast<std::int64_t>(space.total),
                                                     static_cast<std::int64_t>(space.free));
    });
  return disks;
}

DiskFills disks_of_nodes(const std::vector<std::string>& nodes, const Client& api) {
  constexpr std::size_t kAtOnce = 8;
  std::vector<Json> systems(nodes.size());
  in_parallel(nodes.size(), kAtOnce, [&](std::size_t at) {
    attempt([&] {
      const auto summary = api.get("/api/v1/nodes/" + nodes[at] + "/proxy/stats/summary");
      systems[at] = value_in(summary.value_or(Json()), "/node/fs");
    });
  });
  DiskFills disks;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    const auto& total = value_in(systems[at], "/capacityBytes");
    const auto& free = value_in(systems[at], "/availableBytes");
    constexpr std::int64_t kLargest = std::int64_t{1} << 56;  // a kubelet may say anything
    if (total.is_number_unsigned() && free.is_number_unsigned() && free <= total &&
        total.get<std::uint64_t>() < kLargest)
      disks[nodes[at] + ":" + paths::kubelet] = fill_of_disk(total, free);
  }
  return disks;
}

std::vector<std::string> nodes_filling_up(const ClusterStatus& status) {
  Words nodes;
  for (const auto& [disk, samples] : status.fill_history) {
    const auto& last = samples.back();
    if (disk != "etcd" && node_of(disk) != status.node &&
        (is_nearly_full(last.fill) || forecast(status.fill_history, disk, last.fill, last.time)))
      nodes.push_back(node_of(disk));
  }
  return nodes;
}

HealthFindings disk_findings(const DiskFills& disks, const ClusterStatus& status, Time now) {
  HealthFindings found;
  for (const auto& [disk, fill] : disks) {
    const auto growth = forecast(status.fill_history, disk, fill, now);
    if (!growth && !is_nearly_full(fill)) continue;
    const auto node = node_of(disk), directory = disk.substr(node.size() + 1);
    auto what = fmt::format("the disk of {} on {} has {} left before pods are evicted", directory,
                            node, size_text(fill.limit - fill.used));
    if (growth)
      what += fmt::format("; at {} a day, that is {}", size_text(growth->bytes_per_day),
                          due_text(growth->full, now));
    found.push_back({growth ? severity_by(growth->full, now) : Severity::warning, "disk-filling",
                     directory, node, what, disk_remedy(node, status),
                     growth ? std::optional(growth->full) : std::nullopt});
  }
  return found;
}

std::vector<Removable> find_removables(const Files& files, const System& system) {
  constexpr std::int64_t kWorthNaming = 50 * kMebibyte, kJournalKept = 200 * kMebibyte;
  std::vector<Removable> found{
      copies_of_kubeadm(files, system),
      {"apt's downloads", size_of({"/var/cache/apt/archives"}, system), "apt-get clean"},
      {"old journal files", size_of({"/var/log/journal"}, system) - kJournalKept,
       "journalctl --vacuum-size=200M"}};
  std::erase_if(found, [](const Removable& each) { return each.bytes < kWorthNaming; });
  std::ranges::sort(found, std::greater(), &Removable::bytes);
  return found;
}

Remedy disk_remedy(const std::string& node, const ClusterStatus& status) {
  if (node != status.node || status.removables.empty())
    return {"see what fills it", "du -xhd2 /var /etc /home /root | sort -h | tail", node};
  Words titles, commands;
  for (const auto& each : status.removables) {
    titles.push_back(fmt::format("{} ({})", each.title, size_text(each.bytes)));
    commands.push_back(each.command);
  }
  return {"remove " + join(titles, ", "), join(commands, " && "), node};
}

}  // namespace kcluster
