#include <fmt/format.h>

#include <map>

#include "base/attempt.h"
#include "base/text.h"
#include "preflight/checks.h"
#include "preflight/volume.h"

namespace kcluster {
namespace {

constexpr double kGb = 1e9;
constexpr std::uint64_t kTotal = 32'000'000'000, kTotalBound = kSmallestDisk;
constexpr std::uint64_t kImages = 2'000'000'000;  // what a control plane's images take, unpacked

struct Disk {
  Space space;
  std::vector<DiskNeed> needs;
  Volume volume;
};

/// Where runtimes keep images unless they are told otherwise; asked for only when they do not say.
struct Store {
  std::string_view socket, path;
};
constexpr Store kStores[] = {{"crio", "/var/lib/containers/storage"},
                             {"docker", "/var/lib/docker"},
                             {"", "/var/lib/containerd"}};

std::string usual_store(const std::string& socket) {
  for (const auto& store : kStores)
    if (socket.find(store.socket) != socket.npos) return std::string(store.path);
  return "";
}

/// The folder that a disk can be mounted at: runtimes name one of their own below it, as
/// "/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs" or
/// "/var/lib/containers/storage/overlay-images".
std::string whole_store(const Path& told) {
  for (const auto& store : kStores)
    if (lies_in(told, store.path)) return std::string(store.path);
  const auto own = told.filename().string();
  const bool part = own.starts_with("io.containerd.") || own.ends_with("-images");
  return (part ? told.parent_path() : told).string();
}

std::string image_store(const CheckPlan& plan, const ReadPorts& look) {
  const auto root = attempt([&] { return look.cri(plan.cri_socket)->image_root(); });
  return root && !root->empty() ? whole_store(*root) : usual_store(plan.cri_socket);
}

std::vector<Disk> disks(const CheckPlan& plan, const ReadPorts& look) {
  auto needs = plan.disks;
  needs.push_back({image_store(plan, look), "images and containers", 0, kImages, 15});
  std::map<std::uint64_t, Disk> by_device;
  for (const auto& need : needs) {
    const auto space = look.files.space(need.path);
    auto& disk = by_device[space.device];
    disk.space = space;
    disk.needs.push_back(need);
  }
  std::vector<Disk> out;
  for (auto& [device, disk] : by_device) {
    disk.volume = observe_volume(device, look.files);
    out.push_back(std::move(disk));
  }
  return out;
}

std::string folders(const std::vector<DiskNeed>& needs) {
  std::vector<std::string> paths;
  for (const auto& need : needs) paths.push_back(need.path);
  return join(paths, ", ");
}

std::string grow_or(const Disk& disk, const std::string& otherwise) {
  if (disk.volume.grow_command.empty()) return otherwise;
  return "its disk has unused space; to give that to the volume, run as root: " + disk.volume.grow_command;
}

/// The requirement is one of disks. Installers often give the root volume only a part of one.
std::uint64_t size_of_disks(const std::vector<Disk>& all) {
  std::map<std::string, std::uint64_t> disks;
  std::uint64_t total = 0;
  for (const auto& each : all) {
    disks.insert(each.volume.disks.begin(), each.volume.disks.end());
    if (each.volume.disks.empty()) total += each.space.total;
  }
  for (const auto& [name, bytes] : disks) total += bytes;
  return total;
}

void judge_total(const std::vector<Disk>& all, Findings& out) {
  std::uint64_t total = 0;
  std::vector<DiskNeed> needs;
  std::string remedy = "enlarge them, or mount another disk at one of these directories";
  for (const auto& disk : all) {
    total += disk.space.total;
    needs.insert(needs.end(), disk.needs.begin(), disk.needs.end());
    remedy = grow_or(disk, remedy);
  }
  const auto disks = std::max(total, size_of_disks(all));
  if (disks >= kTotal && total >= kTotalBound) return;
  const auto sizes = fmt::format("the file systems of {} have {:.1f} GB in total", folders(needs),
                                 double(total) / kGb);
  out.push_back(finding(
      disks < kTotalBound ? Finding::Weight::error : Finding::Weight::warning, "Disk",
      disks < kTotal ? fmt::format("{}; a node needs {:.0f} GB", sizes, kTotal / kGb)
                     : fmt::format("{}, of {:.1f} GB of disk; images can soon fill that", sizes,
                                   double(disks) / kGb),
      remedy));
}

void judge_free(const Disk& disk, Findings& out) {
  std::uint64_t need = 0;
  for (const auto& part : disk.needs) need += part.free;
  if (disk.space.free >= need) return;
  out.push_back(
      error("Disk",
            fmt::format("{:.1f} GB are free for {}; at least {:.1f} GB are needed",
                        double(disk.space.free) / kGb, folders(disk.needs), double(need) / kGb),
            grow_or(disk, fmt::format("free some disk space; `du -xhd1 {} | sort -h` shows what uses it",
                        disk.needs.front().path))));
}

void judge_eviction(const Disk& disk, Findings& out) {
  unsigned percent = 0;
  for (const auto& need : disk.needs) percent = std::max(percent, need.eviction);
  if (disk.space.free * 100 >= disk.space.total * percent) return;
  out.push_back(warning("Disk",
                        fmt::format("less than {} % are free for {}: the kubelet would evict pods",
                                    percent, folders(disk.needs)),
                        grow_or(disk, "free some disk space, or set evictionHard in the KubeletConfiguration")));
}

void judge_own(const Disk& disk, Findings& out) {
  for (const auto& need : disk.needs)
    if (disk.space.total < need.total)
      out.push_back(error(
          "Disk",
          fmt::format("the file system of {} ({}) has {:.1f} GB; {:.0f} GB are needed", need.path,
                      need.purpose, double(disk.space.total) / kGb, double(need.total) / kGb),
          grow_or(disk, "enlarge it")));
}

}  // namespace

Findings check_disk(const CheckPlan& plan, const ReadPorts& look) {
  const auto all = disks(plan, look);
  Findings out;
  judge_total(all, out);
  for (const auto& disk : all) {
    judge_own(disk, out);
    judge_free(disk, out);
    judge_eviction(disk, out);
  }
  if (plan.role == NodeRole::worker)
    for (auto& finding : out) finding.weight = Finding::Weight::warning;
  return out;
}

}  // namespace kcluster
