#include <fmt/format.h>

#include <charconv>

#include "base/attempt.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

constexpr unsigned kCpus = 2;
constexpr std::uint64_t kMiB = 1024 * 1024;
// A machine sold with 2 GB shows less, as the kernel keeps some; kubeadm's bound allows for that.
constexpr std::uint64_t kMemory = 2048 * kMiB, kMemoryBound = 1700 * kMiB;
constexpr auto kLongAgo = std::chrono::seconds(1735689600);  // 2025-01-01, before this program

/// The kernel leaves it out of MemTotal.
std::uint64_t crash_kernel_size(const Files& files) {
  const auto text = attempt([&] {
                      return files.read("/sys/kernel/kexec_crash_size").value_or("");
                    }).value.value_or("");
  std::uint64_t size = 0;
  std::from_chars(text.data(), text.data() + text.size(), size);
  return size;
}

}  // namespace

Findings check_user(const CheckPlan&, const ReadPorts& look) {
  if (look.system.facts().uid == 0) return {};
  return {error("IsPrivilegedUser", "not running as root", "run it with `sudo`")};
}

Findings check_cpus(const CheckPlan&, const ReadPorts& look) {
  const auto cpus = look.system.facts().cpus;
  if (cpus >= kCpus) return {};
  return {error("NumCPU",
                fmt::format("this machine has {} CPU; a control plane needs {}", cpus, kCpus),
                fmt::format("use a machine with at least {} CPUs", kCpus))};
}

Findings check_memory(const CheckPlan&, const ReadPorts& look) {
  const auto memory = look.system.facts().memory;
  if (memory >= kMemoryBound) return {};
  const auto reserved = crash_kernel_size(look.files);
  if (memory + reserved >= kMemoryBound)
    return {warning("Mem",
                    fmt::format("a crash kernel reserves {} MB, which leaves only {} MB of memory",
                                reserved / kMiB, memory / kMiB),
                    "`apt-get purge -y kdump-tools && update-grub`, and then reboot")};
  return {error("Mem",
                fmt::format("this machine has {} MB of memory; a control plane needs {} MB",
                            (memory + reserved) / kMiB, kMemory / kMiB),
                "use a machine with at least 2 GB of memory")};
}

Findings check_clock(const CheckPlan&, const ReadPorts& look) {
  const auto now = look.clock.now().time_since_epoch();
  if (now < kLongAgo)
    return {error("Clock",
                  fmt::format("the system clock is wrong: {} days after 1970-01-01; certificates "
                              "created now would be invalid",
                              std::chrono::duration_cast<std::chrono::hours>(now).count() / 24),
                  "set the clock: `timedatectl set-ntp true`")};
  const auto synchronized = look.system.facts().clock_synchronised;
  if (!synchronized) throw NotChecked("the kernel does not say whether the clock is synchronized");
  if (*synchronized) return {};
  return {warning("Clock", "the clock is not synchronized; all nodes need the same time",
                  "`timedatectl set-ntp true` (needs systemd-timesyncd or chrony)")};
}

}  // namespace kcluster
