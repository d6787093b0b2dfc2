#include "phases/reconfigure/file_readers.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "config/machines.h"
#include "diagnosis/mask.h"
#include "kube/kubelet_flag.h"

namespace kcluster {
namespace {

bool is_unit_or_its_environment(const std::string& path, const std::string& service) {
  const Path file(path);
  return path == "/etc/default/" + service || path == "/etc/sysconfig/" + service ||
         file.filename() == service + ".service" ||
         (file.parent_path().filename() == service + ".service.d" && path.ends_with(".conf"));
}

bool is_runtime_configuration(const std::string& path, const std::string& runtime) {
  if (runtime == "containerd")
    return is_unit_or_its_environment(path, "containerd") ||
           (path.starts_with("/etc/containerd/") && path.ends_with(".toml") &&
            !path.ends_with("/hosts.toml"));
  return runtime == "cri-o" &&
         (is_unit_or_its_environment(path, "crio") || path.starts_with("/etc/crio/crio.conf") ||
          (path.starts_with("/etc/containers/") && path.ends_with(".conf")));
}

}  // namespace

std::vector<FileEdit> edits_for_runtime(const std::vector<FileEdit>& edits,
                                        const std::string& socket) {
  std::vector<FileEdit> found;
  std::ranges::copy_if(edits, std::back_inserter(found), [&](const FileEdit& edit) {
    return edit.before != edit.after &&
           is_runtime_configuration(edit.path, runtime_of_socket(socket));
  });
  return found;
}

bool kubelet_reads_edit(const std::vector<FileEdit>& edits, const Files& files) {
  if (edits.empty()) return false;
  std::vector<Path> named;
  for (const auto* flag : {"--config", "--config-dir", "--image-credential-provider-config"})
    named.emplace_back(kubelet_flag(files, flag).value);
  return std::ranges::any_of(edits, [&](const FileEdit& edit) {
    const Path path(edit.path);
    return edit.before != edit.after && (is_unit_or_its_environment(edit.path, "kubelet") ||
                                         std::ranges::any_of(named, [&](const Path& each) {
                                           return each == path ||
                                                  each / "" == path.parent_path() / "";
                                         }));
  });
}

void restart_runtime(const std::string& socket, Ports& ports) {
  constexpr unsigned kLines = 8;
  const auto unit = runtime_unit(socket);
  ports.system.unit(unit, UnitAction::reload);
  const auto restarted = attempt([&] { ports.system.unit(unit, UnitAction::restart); });
  if (restarted) return;
  auto text = runtime_of_socket(socket) + " does not start with its new files: " + restarted.why;
  for (const auto& line : ports.system.journal(unit, kLines)) text += "\n  " + mask_text(line);
  throw Error(text, "correct the file, then run the same command again");
}

void await_runtime(const std::string& socket, const Ports& ports) {
  ports.clock.await("the runtime to respond", Seconds(30), [&]() -> std::optional<std::string> {
    const auto version = attempt([&] { return ports.cri(socket)->version(); });
    return version ? std::nullopt : std::optional(version.why);
  });
}

}  // namespace kcluster
