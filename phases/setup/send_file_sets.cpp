#include "phases/setup/send_file_sets.h"
#include "manifest/containerd_toml.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "host/memory_stream.h"
#include "phases/setup/agent_calls.h"
#include "phases/setup/containerd_config.h"
#include "phases/setup/listed_packages.h"
#include "phases/setup/registry_check.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

constexpr int kUnauthorized = 401, kProxyLoginRequired = 407;

std::vector<std::string> exceptions_of(const MachinesFile& file, const SeenMachine& machine) {
  return proxy_exceptions(file, machine.spec.address, machine.facts->networks);
}

FileSet set_named(const std::string& name, const MachinesFile& file, const SeenMachine& machine) {
  if (name == kFilesSet)
    return {name, files_set(file, machine.spec).files, runtime_socket(file, machine)};
  if (name == kKernelSet) return kernel_set(file);
  if (name == kProxySet)
    return proxy_set(file, exceptions_of(file, machine), runtime_socket(file, machine));
  auto set = registries_set(file, runtime_socket(file, machine));
  if (file.is_offline()) set.test_images.clear();
  return set;
}

/// A proxy checks the login before it finds out that the name does not exist.
void check_proxy(const ProxySettings& proxy, Remote& remote) {
  for (const auto& url : std::set{proxy.http, proxy.https}) {
    const auto fetch = [&](const std::string& target) {
      return remote.call(agent::fetch,
                         {.url = target, .path = "/", .proxy = proxy_url(proxy, url)});
    };
    auto response = fetch("http://kcluster-proxy-check.invalid");
    // Its DNS server may be slow to give up on that name; it can always resolve its own.
    if (response.unreachable) response = fetch(url);
    if (response.failure)
      throw Error(fmt::format("the proxy {} does not work from there: {}", url, *response.failure),
                  "check `proxy`, and that the machine can reach it");
    if (response.status == kProxyLoginRequired || response.status == kUnauthorized)
      throw Error(fmt::format("the proxy {} {}", url,
                              proxy.credentials ? "refuses the credentials" : "needs credentials"),
                  "check proxy.credentials");
  }
}

/// The two keys would undo each other's work at every run.
void refuse_shared_files(const MachinesFile& file, const SeenMachine& machine) {
  const auto listed = files_set(file, machine.spec).files;
  for (const std::string key : {kProxySet, kRegistriesSet, kKernelSet}) {
    const auto set = set_named(key, file, machine);
    for (const auto& each : listed) {
      const auto other = std::ranges::find(set.files, each.path, &ManagedFile::path);
      const bool differs =
          other != set.files.end() &&
          (other->content->reveal() != each.content->reveal() || other->mode != each.mode);
      const bool needs_edit =
          key == kRegistriesSet && !set.files.empty() && each.path == kContainerdConfig &&
          runtime_of_socket(set.cri_socket) == "containerd" &&
          (!set.containerd_logins.empty() || !names_hosts_directory(each.content->reveal()));
      if (differs || needs_edit)
        throw Error(fmt::format("both `files` and `{}` write {}", key, each.path),
                    differs ? "take it out of `files`"
                            : fmt::format("set config_path = \"{}\" in that file, and move the "
                                          "credentials of `registries` into it; or take it out of "
                                          "`files`",
                                          kContainerdHosts));
    }
  }
}

}  // namespace

void preview_file_sets(const MachinesFile& file, SeenMachine& machine, Remote& remote) {
  for (const std::string name : kFileSets) {
    const auto set = set_named(name, file, machine);
    if (set.files.empty() && std::ranges::count(machine.facts->file_sets, name) == 0) continue;
    // A new machine proves its registries, also if it has their files from an earlier cluster.
    if (auto preview = remote.preview_files(set, !set.test_images.empty() && !machine.is_member()))
      machine.due_file_sets[name] = *std::move(preview);
  }
}

void find_due_file_sets(const MachinesFile& file, SeenMachine& machine, Remote& remote,
                        const Fleet& fleet) {
  refuse_shared_files(file, machine);
  preview_file_sets(file, machine, remote);
  find_due_packages(file, machine, remote);
  for (const auto& entry : machine.due_file_sets)
    for (const auto& text : entry.second.warnings) fleet.warn(machine.spec.name, text);
  // A package may bring the module.
  if (machine.due_file_sets.contains(kKernelSet) && machine.due_packages.empty())
    remote.call(agent::check_kernel, {kernel_set(file)});
  if (file.is_offline()) return;  // those servers may only be there for creating the bundle
  if (machine.facts->lacks_libcurl) {
    if (file.setup.proxy || !file.setup.registries.empty())
      fleet.warn(
          machine.spec.name,
          "it has no libcurl yet, so the proxy and the registries are not tested in advance");
    return;
  }
  if (file.setup.proxy && machine.due_file_sets.contains(kProxySet))
    check_proxy(*file.setup.proxy, remote);
  if (!machine.due_file_sets.contains(kRegistriesSet) && !machine.due_file_sets.contains(kProxySet))
    return;
  for (const auto& registry : file.setup.registries)
    for (const auto& text : check_registry(registry, file, exceptions_of(file, machine), remote))
      fleet.warn(machine.spec.name, text);
}

void send_file_set(const std::string& name, const MachinesFile& file, const SeenMachine& machine,
                   Remote& remote) {
  remote.write_files(set_named(name, file, machine));
}

bool has_file_set_of(const std::string& name, const MachinesFile& file, const SeenMachine& machine,
                     Remote& remote) {
  return !remote.preview_files(set_named(name, file, machine), false);
}

}  // namespace kcluster
