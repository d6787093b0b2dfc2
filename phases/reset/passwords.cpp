#include "phases/reset/passwords.h"

#include <set>

#include "base/attempt.h"
#include "kubernetes/paths.h"
#include "manifest/containerd_toml.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/file_readers.h"
#include "phases/reconfigure/managed_files.h"
#include "phases/setup/containerd_config.h"

namespace kcluster {

std::vector<StoredPasswords> stored_passwords(const Files& files) {
  std::vector<StoredPasswords> found;
  const auto add_if_marked = [&](const StoredPasswords& file, std::string_view mark) {
    const auto text = attempt([&] { return Secret(files.read(file.path).value_or("")); });
    if (text && text->reveal().find(mark) != std::string::npos) found.push_back(file);
  };
  add_if_marked({kCrioLogins, "registries", kRegistriesSet}, "auth");
  add_if_marked({kContainerdConfig, "registries", kRegistriesSet}, kLoginsBegin);
  for (const auto* path : {paths::proxy_environment, kAptProxy})
    add_if_marked({path, "the proxy", kProxySet}, "@");
  return found;
}

void remove_passwords(const std::string& cri_socket, Ports& ports) {
  std::set<std::string> sets;
  for (const auto& each : stored_passwords(ports.files)) sets.insert(each.set);
  if (sets.empty()) return;
  for (const auto& name : sets)
    write_edits(plan_managed_files({name}, read_only(ports), ports.tell), ports.files);
  if (const auto edit = plan_containerd_config({kRegistriesSet}, read_only(ports)))
    write_edits({*edit}, ports.files);
  if (runtime_unit(cri_socket).empty()) return;
  const auto restarted = attempt([&] {
    restart_runtime(cri_socket, ports);
    await_runtime(cri_socket, ports);
  });
  if (!restarted) tell(ports.tell, {Event::Kind::warning, "passwords", restarted.why});
}

}  // namespace kcluster
