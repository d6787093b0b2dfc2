#include "status/findings/growth.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

using Days = std::chrono::duration<double, std::chrono::days::period>;

constexpr std::chrono::days kRemembered{7}, kHorizon{30};
constexpr std::chrono::hours kShortestPart{2};
constexpr int kParts = 3;

Path history_file() { return Path(paths::monitor) / "sizes.json"; }

/// The lowest rate among the thirds of the history. So one jump, as from a pulled image, is no
/// trend, and neither is a growth that has ended.
std::optional<double> steady_rate(const std::vector<FillSample>& samples) {
  const auto part = (samples.back().time - samples.front().time) / kParts;
  if (part < kShortestPart) return std::nullopt;
  std::optional<double> lowest;
  auto from = samples.begin();
  for (int index = 1; index <= kParts; ++index) {
    const auto end = samples.front().time + part * index - std::chrono::minutes(1);
    const auto to = std::ranges::find_if(from, samples.end(),
                                         [&](const FillSample& each) { return each.time >= end; });
    if (to == samples.end() || to->time == from->time) return std::nullopt;
    const auto rate =
        static_cast<double>(to->fill.used - from->fill.used) / Days(to->time - from->time).count();
    lowest = std::min(rate, lowest.value_or(rate));
    from = to;
  }
  return lowest;
}

}  // namespace

FillHistory read_fill_history(const Files& files) {
  const auto text = attempt([&] { return files.read(history_file()).value_or(""); });
  const auto stored = parse_json(text.value.value_or(""));
  FillHistory history;
  if (!stored.is_object()) return history;
  for (const auto& [subject, samples] : stored.items())
    for (const auto& each : list_in(samples, "")) {
      const auto time = parse_time(string_in(each, "/time"));
      const auto &used = value_in(each, "/used"), &limit = value_in(each, "/limit");
      if (time && used.is_number_unsigned() && limit.is_number_unsigned())
        history[subject].push_back({*time, {used.get<std::int64_t>(), limit.get<std::int64_t>()}});
    }
  return history;
}

void note_fills(const std::map<std::string, Fill>& fills, Time now, Files& files) {
  auto history = read_fill_history(files);
  for (const auto& [subject, fill] : fills) history[subject].push_back({now, fill});
  auto stored = Json::object();
  for (const auto& [subject, samples] : history)
    for (const auto& [time, fill] : samples)
      if (time <= now && now - time <= kRemembered)
        stored[subject].push_back(
            {{"time", rfc3339(time)}, {"used", fill.used}, {"limit", fill.limit}});
  files.make_dir(paths::monitor, 0700);
  files.write(history_file(), stored.dump() + "\n", {0600});
}

std::optional<FillForecast> forecast(const FillHistory& history, const std::string& subject,
                                     Fill fill, Time now) {
  const auto known = history.find(subject);
  if (known == history.end() || fill.used < fill.limit / 2) return std::nullopt;
  auto samples = known->second;
  samples.push_back({now, fill});
  const auto rate = steady_rate(samples);
  if (!rate || *rate <= 0) return std::nullopt;
  const Days left(static_cast<double>(std::max<std::int64_t>(fill.limit - fill.used, 0)) / *rate);
  if (left > kHorizon) return std::nullopt;
  return FillForecast{static_cast<std::int64_t>(*rate),
                      now + std::chrono::duration_cast<Seconds>(left)};
}

}  // namespace kcluster
