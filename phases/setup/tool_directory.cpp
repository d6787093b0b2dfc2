#include "phases/setup/tool_directory.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "host/random.h"
#include "node/reach.h"

namespace kcluster {
namespace {

constexpr std::size_t kRandomBytes = 8;
constexpr const char* kLockName = ".lock";

bool is_own_directory(const Path& path, const Ports& ports) {
  const auto stat = ports.files.look(path);
  return stat && stat->kind == Stat::Kind::folder && stat->uid == ports.system.facts().uid;
}

/// Preferably in memory, where it does not outlast a power failure.
Path parent_directory(const Ports& ports) {
  const Path runtime = ports.environment("XDG_RUNTIME_DIR").value_or("");
  return runtime.is_absolute() && is_own_directory(runtime, ports) ? runtime
                                                                   : temporary_directory(ports);
}

bool is_tool_directory_name(const std::string& name) {
  const auto parts = split(name, '-');
  return parts.size() == 3 && parts[0] == "kcluster" &&
         (parts[1] == "helm" || parts[1] == "kustomize" || parts[1] == "apt") &&
         parts[2].size() == 2 * kRandomBytes &&
         parts[2].find_first_not_of("0123456789abcdef") == std::string::npos;
}

void sweep(const Path& parent, const Ports& ports) {
  for (const auto& name : ports.files.list(parent).value_or(std::vector<std::string>{}))
    if (const auto path = parent / name; is_tool_directory_name(name))
      attempt([&] {
        if (!is_own_directory(path, ports)) return;
        if (const auto lock = ports.system.lock(path / kLockName)) ports.files.remove_tree(path);
      });
}

}  // namespace

ToolDirectory::ToolDirectory(const std::string& tool, const Ports& ports) {
  remove_abandoned_tool_directories(ports);
  // Another run may take it for abandoned in the moment before it is locked.
  while (!lock_) {
    folder_.emplace(ports.files,
                    parent_directory(ports) /
                        fmt::format("kcluster-{}-{}", tool, hex(random_bytes(kRandomBytes))));
    lock_ = ports.system.lock(path() / kLockName);
  }
}

void remove_abandoned_tool_directories(const Ports& ports) {
  attempt([&] { sweep(parent_directory(ports), ports); });
  attempt([&] {
    if (const auto other = temporary_directory(ports); other != parent_directory(ports))
      sweep(other, ports);
  });
}

}  // namespace kcluster
