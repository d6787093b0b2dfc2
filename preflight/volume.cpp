#include "preflight/volume.h"

#include <fmt/format.h>
#include <sys/sysmacros.h>

#include <cstdlib>
#include <vector>

#include "base/attempt.h"
#include "base/shell.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kSector = 512;
constexpr std::uint64_t kWorthGrowing = 2'000'000'000;
constexpr int kDeepestStack = 8;  // of LVM, LUKS and RAID

/// A directory of /sys/devices.
class BlockDevice {
 public:
  BlockDevice(const Path& link, const Files& files) : path_(files.resolved(link)), files_(&files) {}

  std::string name() const { return path_.filename(); }
  std::string value(const char* attribute) const {
    return std::string(trim(files_->read(path_ / attribute).value_or("")));
  }
  std::uint64_t bytes(const char* attribute = "size") const {
    return std::strtoull(value(attribute).c_str(), nullptr, 10) * kSector;
  }
  bool is_partition() const { return !value("partition").empty(); }
  BlockDevice whole() const {
    return is_partition() ? BlockDevice(path_.parent_path(), *files_) : *this;
  }
  std::vector<BlockDevice> below() const { return linked("slaves"); }
  std::vector<BlockDevice> above() const { return linked("holders"); }

  /// The unpartitioned space behind it, if it is its disk's last partition.
  std::uint64_t room_behind() const {
    const auto disk = whole();
    for (const auto& entry : files_->list(disk.path_).value_or(std::vector<std::string>()))
      if (entry.starts_with(disk.name()) &&
          BlockDevice(disk.path_ / entry, *files_).bytes("start") > bytes("start"))
        return 0;
    return disk.bytes() - std::min(disk.bytes(), bytes("start") + bytes());
  }

 private:
  std::vector<BlockDevice> linked(const char* directory) const {
    std::vector<BlockDevice> all;
    for (const auto& entry : files_->list(path_ / directory).value_or(std::vector<std::string>()))
      all.emplace_back(path_ / directory / entry, *files_);
    return all;
  }

  Path path_;
  const Files* files_;
};

void add_disks(const BlockDevice& device, int depth, Volume& volume) {
  const auto whole = device.whole();
  const auto below = whole.below();
  if (below.empty() && whole.bytes() > 0) volume.disks[whole.name()] = whole.bytes();
  if (depth < kDeepestStack)
    for (const auto& each : below) add_disks(each, depth + 1, volume);
}

/// Only for a plain logical volume on one physical volume, where /sys shows what is free.
std::string grow_command(const BlockDevice& volume) {
  const auto below = volume.below();
  if (!volume.value("dm/uuid").starts_with("LVM-") || below.size() != 1 ||
      below.front().value("dm/uuid").starts_with("LVM-"))
    return "";
  const auto& physical = below.front();
  auto extend = "lvextend --resizefs --extents +100%FREE " +
                shell_word("/dev/mapper/" + volume.value("dm/name"));
  if (physical.room_behind() > kWorthGrowing)  // as after a virtual disk was enlarged
    return fmt::format("growpart /dev/{} {} && pvresize /dev/{} && {}", physical.whole().name(),
                       physical.value("partition"), physical.name(), extend);
  std::uint64_t used = 0;
  for (const auto& each : physical.above()) used += each.bytes();
  return physical.bytes() > used + kWorthGrowing ? extend : "";
}

}  // namespace

Volume observe_volume(std::uint64_t device, const Files& files) {
  const auto seen = attempt([&] {
    const BlockDevice top(fmt::format("/sys/dev/block/{}:{}", major(device), minor(device)), files);
    Volume volume{{}, grow_command(top)};
    add_disks(top, 0, volume);
    return volume;
  });
  return seen.value.value_or(Volume());
}

}  // namespace kcluster
