#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/clock.h"
#include "host/files.h"

/// How fast disks and etcd fill up. The monitor notes their sizes once an hour.
namespace kcluster {

/// In bytes. Something stops when `used` reaches `limit`.
struct Fill {
  std::int64_t used = 0, limit = 0;
};

struct FillSample {
  Time time;
  Fill fill;
};

/// By what was measured: "etcd", or "NODE:DIRECTORY". The oldest sample comes first.
using FillHistory = std::map<std::string, std::vector<FillSample>>;

struct FillForecast {
  std::int64_t bytes_per_day = 0;
  Time full;
};

/// Empty if there is none, or if it cannot be read.
FillHistory read_fill_history(const Files& files);
/// Adds these samples, and drops those that are older than a week.
void note_fills(const std::map<std::string, Fill>& fills, Time now, Files& files);

/// nullopt: it does not grow steadily, or it will not be full within a month.
std::optional<FillForecast> forecast(const FillHistory& history, const std::string& subject,
                                     Fill fill, Time now);

}  // namespace kcluster
