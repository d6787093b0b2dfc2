#include "phases/restore/runtime_settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "config/machines.h"
#include "host/mounts.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/managed_files.h"
#include "phases/setup/containerd_config.h"

namespace kcluster {
namespace {

bool writes_below(const Path& directory, const std::vector<FileEdit>& edits) {
  return std::ranges::any_of(edits,
                             [&](const auto& each) { return lies_in(each.path, directory); });
}

/// Settings that the user or the Machines file has given this machine outweigh the archived ones.
std::optional<RestoredFile> containerd_config(const Replacement& plan, const Ports& ports) {
  if (!plan.containerd_config || ports.files.look(file_list_path(kRegistriesSet)))
    return std::nullopt;
  const bool has_hosts = std::ranges::any_of(
      plan.files, [](const RestoredFile& each) { return each.path.filename() == "hosts.toml"; });
  if (!has_hosts && !has_inline_registries(*plan.containerd_config)) return std::nullopt;
  const auto path = ports.files.resolved(kContainerdConfig);
  const auto own = ports.files.read(path).value_or("");
  auto text = std::make_shared<const Secret>(with_registry_settings(own, *plan.containerd_config));
  if (text->reveal() == own) return std::nullopt;
  if (has_inline_registries(own)) {
    tell(ports.tell,
         {Event::Kind::warning, kContainerdConfig,
          "it has registry settings of its own, so the archived ones are not restored"});
    return std::nullopt;
  }
  const unsigned mode = has_inline_registries(text->reveal()) ? 0600 : 0644;  // It may have logins.
  return RestoredFile{path, Stat::Kind::file, text, {mode}, RestoredFile::Group::machine, true};
}

void restart_runtime(const std::string& socket, Ports& ports) {
  ports.system.unit(runtime_unit(socket), UnitAction::reload);
  ports.system.unit(runtime_unit(socket), UnitAction::restart);
  ports.clock.await("the container runtime", std::chrono::seconds(30), [&] {
    const auto version = attempt([&] { return ports.cri(socket)->version(); });
    return version ? std::nullopt : std::optional(version.why);
  });
}

}  // namespace

void restore_machine_settings(const Replacement& plan, const NewMachine& machine, Ports& ports) {
  auto files = plan.files;
  if (auto config = containerd_config(plan, ports)) files.push_back(*std::move(config));
  std::vector<FileEdit> undo;
  for (const auto& each : files)
    if (each.group == RestoredFile::Group::machine && each.kind == Stat::Kind::file &&
        each.path.filename() != "hosts" && ports.files.read(each.path) != each.content->reveal())
      undo.push_back({each.path, {}, file_state(ports.files, each.path)});
  write_restored(files, RestoredFile::Group::machine, ports.files);
  for (const auto& store : kTrustStores)
    if (writes_below(store.directory, undo) && ports.system.run({store.update}).exit != 0)
      tell(ports.tell, {Event::Kind::warning, store.directory,
                        fmt::format("its CAs are restored, but `{}` has failed", store.update)});
  // containerd reads its hosts files at each pull.
  std::erase_if(undo, [](const FileEdit& each) { return lies_in(each.path, kContainerdHosts); });
  if (undo.empty() || runtime_unit(machine.cri_socket).empty()) return;
  const auto restarted = attempt([&] { restart_runtime(machine.cri_socket, ports); });
  if (restarted) return;
  write_edits(undo, ports.files);
  restart_runtime(machine.cri_socket, ports);
  tell(ports.tell, {Event::Kind::warning, "container runtime",
                    "it does not start with the archived registry settings, so it keeps its own: " +
                        restarted.why});
}

}  // namespace kcluster
