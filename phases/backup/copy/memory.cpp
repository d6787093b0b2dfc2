#include "phases/backup/copy/memory.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "base/text.h"
#include "phases/backup/copy/failures.h"

namespace kcluster {
namespace {

// In bytes. A server with 200 definitions was measured at 460 MB more than one without.
constexpr std::uint64_t kServerMemory = 600 << 20, kDefinitionMemory = 5 << 19,
                        kMemoryReserve = 150 << 20, kEtcdMemory = 100 << 20;

std::optional<std::uint64_t> available_memory(const Files& files) {
  constexpr std::string_view kField = "MemAvailable:";
  const auto info = files.read("/proc/meminfo").value_or("");
  const auto at = info.find(kField);
  if (at == std::string::npos) return std::nullopt;
  const auto value = trim(std::string_view(info).substr(at + kField.size()));
  std::uint64_t kibibytes = 0;
  std::from_chars(value.data(), value.data() + value.size(), kibibytes);
  return kibibytes << 10;
}

}  // namespace

void require_memory_for_copy(const Files& files, std::uint64_t database,
                             std::uint64_t definitions) {
  const auto needed =
      kServerMemory + std::min(database, kServerMemory) + definitions * kDefinitionMemory;
  if (const auto available = available_memory(files); available && *available < needed)
    throw Error(fmt::format("this node has {} MB of memory available, and a copy of the API server "
                            "needs {} MB",
                            *available >> 20, needed >> 20),
                "use a control plane that has more, or free some", Exit::preflight);
}

std::string go_memory_limit(const Files& files) {
  const auto available = available_memory(files);
  if (!available) return "off";
  const auto others = kMemoryReserve + kEtcdMemory;
  return fmt::format("{}MiB", (std::max(*available, 2 * others) - others) >> 20);
}

std::string etcd_memory_limit(std::uint64_t database) {
  constexpr std::uint64_t kShareOfIndex = 4;  // of a database with only small objects
  return fmt::format("{}MiB", (kEtcdMemory + database / kShareOfIndex) >> 20);
}

void require_memory_reserve(const Files& files) {
  if (const auto available = available_memory(files); available && *available < kMemoryReserve)
    throw CopyStopped(
        fmt::format("the copy was stopped, because this node has only {} MB of memory left",
                    *available >> 20),
        "use a control plane that has more memory, or select fewer objects");
}

}  // namespace kcluster
