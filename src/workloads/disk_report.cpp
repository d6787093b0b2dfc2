#include "workloads/disk_report.h"

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kubernetes/local_path.h"

namespace kcluster {
namespace {

constexpr const char* kDiskAnnotation = "kcluster.dev/local-path-disk";
constexpr std::chrono::minutes kReportLifetime{5};
constexpr std::size_t kMostReportedVolumes = 2000;  // an object's annotations may have 256 KiB

}  // namespace

std::optional<DiskReport> measure_volume_disk(const Files& files, Time now) {
  const auto directory = files.resolved(local_path::directory);
  const auto disk = files.look(directory);
  if (!disk) return std::nullopt;
  DiskReport report{.time = now};
  for (const auto& name : files.list(directory).value_or(std::vector<std::string>{}))
    if (const auto stat = files.look(directory / name);
        name.starts_with("pvc-") && stat && stat->kind == Stat::Kind::folder &&
        stat->device == disk->device && report.volumes.size() < kMostReportedVolumes)
      report.volumes.insert(name.substr(0, name.find('_')));
  // After the listing: a volume that the report lacks has given its space back.
  const auto space = files.space(directory);
  if (report.volumes.empty() || space.total == 0) return std::nullopt;
  report.free_percent = static_cast<int>(space.free * 100 / space.total);
  return report.free_percent < kShortPercent ? std::optional(report) : std::nullopt;
}

void set_disk_report(Json& node, const std::optional<DiskReport>& report) {
  if (report)
    node["metadata"]["annotations"][kDiskAnnotation] = Json{
        {"freePercent", report->free_percent},
        {"volumes", report->volumes},
        {"time", rfc3339(report->time)}}.dump(-1, ' ', false, Json::error_handler_t::replace);
  else if (value_in(node, "/metadata/annotations").contains(kDiskAnnotation))
    node["metadata"]["annotations"].erase(kDiskAnnotation);
}

std::optional<DiskReport> disk_report_of(const Json& node, Time now) {
  const auto said =
      parse_json(string_in(node, "/metadata/annotations/kcluster.dev~1local-path-disk"));
  const auto time = parse_time(string_in(said, "/time"));
  const auto& percent = value_in(said, "/freePercent");
  if (!time || *time < now - kReportLifetime || *time > now + kReportLifetime ||
      !percent.is_number_unsigned() || percent.get<std::uint64_t>() >= kShortPercent)
    return std::nullopt;
  DiskReport report{percent.get<int>(), {}, *time};
  for (const auto& each : list_in(said, "/volumes"))
    if (each.is_string()) report.volumes.insert(each.get<std::string>());
  return report;
}

}  // namespace kcluster
