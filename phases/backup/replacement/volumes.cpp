#include "phases/backup/replacement/volumes.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "config/machines.h"
#include "host/mounts.h"
#include "kube/pod_command.h"
#include "observe/static_pods.h"
#include "phases/backup/observe/file_collector.h"
#include "phases/backup/replacement/draft.h"
#include "plan/pods/mounts.h"

namespace kcluster::replacement {
namespace {

bool is_named_as_log(const Path& path, const Json& pod) {
  for (const auto& container : list_in(pod, "/spec/containers")) {
    const auto name = string_in(container, "/name");
    for (const auto& flag : flags_of(pod_command(pod, name).value_or(std::vector<std::string>{})))
      if (is_log_flag(flag.name) && host_path(pod, name, flag.value) == path) return true;
  }
  return false;
}

std::optional<Stat::Kind> kind_at(const Path& path, const Files& files) {
  const auto stat = attempt([&] { return files.look(files.resolved(path)); });
  return stat && *stat ? std::optional((*stat)->kind) : std::nullopt;
}

/// By the kubelet's rules: "file", "directory" or "socket"; "": it can mount the volume.
std::string missing_kind(const HostVolume& volume, const Files& files) {
  const auto kind = kind_at(volume.path, files);
  if (!kind && volume.type == "DirectoryOrCreate") return "";
  if (!kind && volume.type == "FileOrCreate")
    return kind_at(volume.path.parent_path(), files) == Stat::Kind::folder ? "" : "file";
  if (volume.type.starts_with("Directory")) return kind == Stat::Kind::folder ? "" : "directory";
  if (volume.type.starts_with("File")) return kind == Stat::Kind::file ? "" : "file";
  return volume.type == "Socket" && kind != Stat::Kind::other ? "socket" : "";
}

/// A pod that mounts the socket's directory, such as a KMS plugin, may be the one that creates it.
bool may_be_served_by_pod(const HostVolume& socket, const std::vector<HostVolume>& all) {
  return std::ranges::any_of(all, [&](const HostVolume& each) {
    return each.path != socket.path && lies_in(socket.path, each.path);
  });
}

bool comes_with_packages(const Path& path) {
  return is_system_path(path) || !runtime_of_socket("unix://" + path.string()).empty();
}

}  // namespace

std::vector<HostVolume> host_volumes(const Files& files) {
  std::vector<HostVolume> all;
  for (const auto& file : static_pod_files(files))
    for (const auto& volume : list_in(file.pod, "/spec/volumes")) {
      const auto path = Path(string_in(volume, "/hostPath/path")).lexically_normal();
      const auto type = string_in(volume, "/hostPath/type");
      if (!path.is_absolute()) continue;
      const bool is_log = path.extension() == ".log" || is_named_as_log(path, file.pod) ||
                          (type == "File" && lies_in(path, "/var/log"));
      all.push_back({file.name(), path, type, is_log});
    }
  return all;
}

void name_unmountable_volumes(Draft& draft) {
  const bool is_machine_known = !draft.machine.hostname.empty();
  const auto volumes = host_volumes(draft.files);
  for (const auto& volume : volumes) {
    const auto kind = missing_kind(volume, *draft.plan.result);
    if (kind.empty() || (kind == "socket" && may_be_served_by_pod(volume, volumes))) continue;
    const bool is_absent = !kind_at(volume.path, *draft.plan.result);
    if (is_absent && !is_machine_known && comes_with_packages(volume.path)) continue;
    if (is_absent && draft.archived.has_warned_of(volume.path)) continue;
    if (is_absent && volume.type == "File" && !is_system_path(volume.path))
      draft.gap(fmt::format("the backup lacks {}: {} mounts it", volume.path.string(), volume.pod));
    else
      draft.gap(fmt::format(
          "the static pod {} cannot start until the new machine has the {} {}, which it mounts",
          volume.pod, kind, volume.path.string()));
  }
}

}  // namespace kcluster::replacement
