#include <sys/sysmacros.h>
#include <catch2/catch.hpp>

#include "preflight/checks.h"
#include "tests/unit/preflight/sound_node.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kGiB = 1ULL << 30;
constexpr const char* kExtend =
    "lvextend --resizefs --extents +100%FREE /dev/mapper/ubuntu--vg-ubuntu--lv";

/// A node whose root lies on a logical volume in the last partition of /dev/sda. Sizes are in GiB.
struct NodeWithLvm : SoundNode {
  NodeWithLvm(std::uint64_t disk, std::uint64_t partition, std::uint64_t volume) {
    set_size(sda + "/size", disk);
    set_size(sda + "/sda2/start", 0);
    set_size(sda + "/sda3/start", 2);
    set_size(sda + "/sda3/size", partition);
    files.write(sda + "/sda3/partition", "3\n", {0444});
    add_volume("dm-0", volume);
    files.write(mapped + "dm-0/dm/name", "ubuntu--vg-ubuntu--lv\n", {0444});
    files.link(mapped + "dm-0", "/sys/dev/block/252:0");
    files.root = {volume * kGiB * 97 / 100, volume * kGiB / 2, makedev(252, 0)};
  }

  void set_size(const std::string& path, std::uint64_t size) {
    files.write(path, std::to_string(size * kGiB / 512) + "\n", {0444});
  }

  void add_volume(const std::string& name, std::uint64_t size) {
    set_size(mapped + name + "/size", size);
    files.write(mapped + name + "/dm/uuid", "LVM-" + name + "\n", {0444});
    files.link(sda + "/sda3", mapped + name + "/slaves/sda3");
    files.link(mapped + name, sda + "/sda3/holders/" + name);
  }

  Findings findings() { return check_disk(plan(), look()); }
  Finding only_finding() {
    REQUIRE(findings().size() == 1);
    return findings().front();
  }

  std::string sda = "/sys/devices/pci0/block/sda", mapped = "/sys/devices/virtual/block/";
};

}  // namespace

TEST_CASE("Ubuntu Server's half of a 32 GB disk passes with a warning and the lvextend line") {
  const auto found = NodeWithLvm(32, 30, 15).only_finding();
  CHECK(found.weight == Finding::Weight::warning);
  CHECK_THAT(found.what, Catch::Contains("15.6 GB in total, of 34.4 GB of disk"));
  CHECK_THAT(found.remedy, Catch::EndsWith(std::string("as root: ") + kExtend));
}

TEST_CASE("once the volume has the whole partition, a 32 GB disk gets no warning") {
  CHECK(NodeWithLvm(32, 30, 30).findings().empty());
}

TEST_CASE("a small volume without room to work is refused, with the lvextend line") {
  NodeWithLvm node(32, 30, 15);
  node.files.root.free = 3 * kGiB;
  const auto found = node.findings().back();
  CHECK(found.weight == Finding::Weight::error);
  CHECK_THAT(found.remedy, Catch::EndsWith(kExtend));
}

TEST_CASE("a disk that is too small is refused, whatever its volume could gain") {
  CHECK(NodeWithLvm(25, 23, 12).only_finding().weight == Finding::Weight::error);
}

TEST_CASE("on a virtual disk that was enlarged, the partition has to grow first") {
  CHECK_THAT(
      NodeWithLvm(40, 18, 18).only_finding().remedy,
      Catch::EndsWith(std::string("growpart /dev/sda 3 && pvresize /dev/sda3 && ") + kExtend));
}

TEST_CASE("lvextend is not suggested if other volumes or partitions have the rest of the disk") {
  NodeWithLvm node(64, 30, 15);
  node.add_volume("dm-1", 15);
  node.set_size(node.sda + "/sda4/start", 32);
  CHECK(node.only_finding().weight == Finding::Weight::warning);
  CHECK_THAT(node.only_finding().remedy, Catch::StartsWith("enlarge them"));
}

TEST_CASE("a disk that holds two of the file systems counts once") {
  NodeWithLvm node(22, 20, 11);
  node.add_volume("dm-1", 9);
  node.files.link(node.mapped + "dm-1", "/sys/dev/block/252:1");
  node.files.spaces["/var/lib/etcd"] = {9 * kGiB, 8 * kGiB, makedev(252, 1)};
  CHECK(node.only_finding().weight == Finding::Weight::error);
}

}  // namespace kcluster
