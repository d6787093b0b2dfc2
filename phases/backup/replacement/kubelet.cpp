#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/machines.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"
#include "kubernetes/services.h"
#include "node/edit_files.h"
#include "observe/node.h"
#include "observe/surroundings.h"
#include "phases/backup/observe/file_collector.h"
#include "phases/backup/replacement/draft.h"
#include "plan/components.h"

namespace kcluster {
namespace replacement {
namespace {

using Words = std::vector<std::string>;

constexpr const char* kResolvedConf = "/run/systemd/resolve/resolv.conf";
constexpr const char* kKubesprayFlags = "/etc/kubernetes/kubelet.env";

/// /var/run is a link to /run.
std::string socket_path(const std::string& socket) {
  const auto path = socket.starts_with("unix://") ? socket.substr(7) : socket;
  return path.starts_with("/var/run/") ? path.substr(4) : path;
}

/// An empty value removes the flag. Comments stay as they are.
std::string with_flag_value(const std::string& text, const std::string& name,
                            const std::string& value) {
  auto lines = split(text, '\n');
  const auto flag = value.empty() ? "" : "--" + name + "=" + value;
  for (auto& line : lines) {
    if (trim(line).starts_with('#')) continue;
    for (const auto& start : {"--" + name + "=", "--" + name + " "})
      for (auto at = line.find(start); at != std::string::npos;
           at = line.find(start, at + flag.size())) {
        const auto end = line.find_first_of(" \"'\\\r", at + start.size());
        line.replace(at, end == std::string::npos ? end : end - at, flag);
      }
  }
  return join(lines, "\n");
}

class KubeletAdapter {
 public:
  explicit KubeletAdapter(Draft& draft) : draft_(draft), machine_(draft.machine) {}

  void adapt() {
    name_flags_of_process_only();
    use_kubesprays_flags();
    add_missing_configuration();
    set_name();
    set_addresses();
    set_socket();
    set_resolver();
    set_program();
    set_own_settings();
    add_users_flags();
  }

 private:
  std::string flag(const std::string& name) const {
    return running_kubelet_flag(draft_.files, draft_.plan.kubelet_command, name);
  }

  Path config_path() const {
    const auto named = flag("config");
    return named.starts_with('/') ? named : paths::kubelet_config;
  }

  Json config() const {
    const auto path = config_path();
    const auto read =
        attempt([&] { return first_mapping(draft_.files.read(path).value_or(""), path.string()); });
    return read && *read ? **read : Json::object();
  }

  /// As in a merge patch, null removes a setting.
  void patch_config(const Json& patch) {
    auto next = config();
    next.merge_patch(patch);
    if (next != config()) draft_.edit(config_path(), [&](const auto&) { return write_yaml(next); });
  }

  std::vector<Path> own_files() const {
    auto all = draft_.paths_of(FileRole::kubelet);
    std::ranges::copy(draft_.paths_of(FileRole::unit), std::back_inserter(all));
    return all;
  }

  bool edit_all(const std::function<std::string(const std::string&)>& edit) {
    bool has_changed = false;
    for (const auto& path : own_files())
      if (draft_.edit(path, edit)) has_changed = true;
    for (auto& word : draft_.plan.kubelet_command) word = edit(word);
    return has_changed;
  }

  void set_flag(const std::string& name, const std::string& value) {
    if (flag(name) == value) return;
    const bool has_it = !flag(name).empty();
    edit_all([&](const std::string& text) { return with_flag_value(text, name, value); });
    auto& command = draft_.plan.kubelet_command;
    std::erase(command, "");
    if (has_it) return;
    if (!draft_.files.look(paths::kubelet_flags))
      draft_.files.write(paths::kubelet_flags, "KUBELET_KUBEADM_ARGS=\"\"\n", {0644});
    add_kubelet_flag("--" + name + "=" + value, draft_.files);
    if (!command.empty()) command.push_back("--" + name + "=" + value);
  }

  /// Somebody has edited its files without restarting it, or has given it a flag in another way.
  void name_flags_of_process_only() {
    std::string text;
    for (const auto& path : own_files()) text += draft_.files.read(path).value_or("");
    for (const auto& [name, value] : flags_of(draft_.plan.kubelet_command)) {
      const auto at = text.rfind("--" + name);
      const auto word = at == std::string::npos ? "" : text.substr(at, text.find(' ', at) - at);
      if (at == std::string::npos ||
          (text.find(value) == std::string::npos && word.find_first_of("$%") == std::string::npos))
        draft_.gap(fmt::format(
            "the kubelet was running with a value of --{} that its files do not have; a restored "
            "kubelet gets what the files say",
            name));
    }
  }

  /// An older archive has kubespray's flags, but not the unit that reads them.
  void use_kubesprays_flags() {
    const auto text = draft_.files.read(kKubesprayFlags);
    if (!text || !kubelet_unit_files(draft_.files).empty()) return;
    Words flags;
    for (auto line : split(*text, '\n')) {
      if (trim(line).starts_with('#')) continue;
      std::ranges::replace_if(
          line, [](char each) { return each == '"' || each == '\\'; }, ' ');
      for (const auto& word : split(line, ' '))
        if (word.starts_with("--")) flags.push_back(word);
    }
    if (!flag_value(flags, "config")) return;
    draft_.files.write(paths::kubelet_flags,
                       fmt::format("KUBELET_KUBEADM_ARGS=\"{}\"\n", join(flags, " ")), {0644});
    draft_.seen = observe_backup(draft_.files, {});
    draft_.change(fmt::format("the archive lacks the kubelet's unit, so the flags of {} go into {}",
                              kKubesprayFlags, paths::kubelet_flags),
                  {kKubesprayFlags, paths::kubelet_flags});
  }

  void add_missing_configuration() {
    if (draft_.files.look(config_path())) return;
    auto settings = draft_.before;
    if (machine_.stored_kubelet.is_object()) settings.kubelet = machine_.stored_kubelet;
    draft_.files.write(config_path(), write_yaml(complete_kubelet(settings)), {0644});
    draft_.gap(config_path().string() + " was missing, so the cluster's kubelet-config is used");
  }

  /// A cloud's provider ID belongs to the old instance.
  void set_name() {
    const auto& name = machine_.name;
    if (!flag("hostname-override").empty() ||
        (!machine_.hostname.empty() && lower(machine_.hostname) != name)) {
      if (flag("hostname-override").empty())
        draft_.change(
            fmt::format("the kubelet gets --hostname-override={}, since the host is called {}",
                        name, machine_.hostname));
      set_flag("hostname-override", name);
    }
    if (!draft_.own.renames()) return;
    if (!draft_.own.old_name.empty())
      for (const char* before : {"system:node:", "kubernetes.io/hostname="})
        edit_all([&](const std::string& text) {
          return replace_text(text, before + draft_.own.old_name, before + name);
        });
    if (flag("provider-id").empty() && !config().contains("providerID")) return;
    set_flag("provider-id", "");
    patch_config({{"providerID", nullptr}});
    draft_.change("the kubelet loses the provider ID of the old machine");
  }

  /// The other address of a dual-stack node has no successor that could be known.
  void set_addresses() {
    const auto old = flag("node-ip");
    if (old.empty()) {
      const bool would_differ =
          !machine_.default_address.empty() && machine_.default_address != machine_.address;
      if (would_differ && !draft_.own.old_addresses.empty())
        change_flag("node-ip", machine_.address);
      return;
    }
    auto kept = split(old, ',');
    std::erase_if(kept, [&](const std::string& each) {
      const auto ip = parse_ip(each);
      return ip && !ip->unspecified() && each != machine_.address && !machine_.addresses.empty() &&
             std::ranges::count(machine_.addresses, each) == 0;
    });
    change_flag("node-ip", join(kept, ","));
  }

  void change_flag(const std::string& name, const std::string& value) {
    if (flag(name) == value) return;
    set_flag(name, value);
    draft_.change(value.empty() ? fmt::format("the kubelet loses --{}", name)
                                : fmt::format("the kubelet gets --{}={}", name, value));
  }

  void set_socket() {
    const auto old = archived_socket(draft_.archived);
    const auto& socket = machine_.cri_socket;
    if (socket.empty() || socket_path(old) == socket_path(socket)) return;
    const auto unit_of = [](const std::string& each) {
      return runtime_unit("unix:///var" + socket_path(each));
    };
    const bool named_it = edit_all([&](const std::string& text) {
      return replace_text(replace_text(text, "/var" + socket_path(old), socket_path(old)),
                          socket_path(old), socket_path(socket));
    });
    if (!named_it) set_flag("container-runtime-endpoint", socket);
    if (!unit_of(socket).empty())
      edit_all([&](const auto& text) { return replace_text(text, unit_of(old), unit_of(socket)); });
    draft_.change(fmt::format("the kubelet's runtime {} becomes {}", old, socket));
  }

  /// Without that file no pod starts, and behind systemd-resolved's stub CoreDNS asks itself.
  void set_resolver() {
    if (!machine_.has_systemd_resolved) return;
    const auto given = flag("resolv-conf");
    const auto old = given.empty() ? string_in(config(), "/resolvConf") : given;
    const bool has_resolved = *machine_.has_systemd_resolved;
    if (has_resolved ? !given.empty() || config().contains("resolvConf") : old != kResolvedConf)
      return;
    set_flag("resolv-conf", "");
    patch_config({{"resolvConf", has_resolved ? Json(kResolvedConf) : Json()}});
    draft_.change(fmt::format(
        "the kubelet's resolvConf becomes {}, since this machine {} systemd-resolved",
        has_resolved ? kResolvedConf : "/etc/resolv.conf", has_resolved ? "runs" : "does not run"));
  }

  void set_program() {
    const auto is_installed = [&](const std::string& path) {
      return draft_.machine_files.look(path) || draft_.files.look(path);
    };
    const Words usual{kPackagedKubelet, "/usr/local/bin/kubelet", "/opt/bin/kubelet"};
    const auto installed = std::ranges::find_if(usual, is_installed);
    if (installed == usual.end()) return;
    std::set<std::string> lost;
    for (const auto& path : own_files())
      for (const auto& word : words_in(draft_.files.read(path).value_or("")))
        if (word.starts_with('/') && word.ends_with("bin/kubelet") && !is_installed(word))
          lost.insert(word);
    for (const auto& old : lost) {
      edit_all([&](const std::string& text) { return replace_text(text, old, *installed); });
      draft_.change(fmt::format("the kubelet's unit runs {} instead of {}", *installed, old));
    }
  }

  /// The settings that a Machines file gives one machine are not passed on to another.
  void set_own_settings() {
    const auto old = read_kubelet_overrides(draft_.files);
    const bool has_own = draft_.machine_files.look(paths::kubelet_overrides).has_value();
    if (!has_own && draft_.is_successor()) return;
    const auto own = read_kubelet_overrides(draft_.machine_files);
    draft_.files.remove(paths::kubelet_overrides);
    if (own == old) return;
    for (const auto& entry : old.items()) {
      patch_config({{entry.key(), nullptr}});
      patch_config({{entry.key(), value_in(machine_.stored_kubelet, "/" + entry.key())}});
    }
    patch_config(own);
    draft_.change("the kubelet gets this machine's own settings instead of the old machine's");
  }

  /// A Machines file always gives --node-ip, which a kubelet that ran without it may not need.
  void add_users_flags() {
    for (const auto& [name, value] : machine_.kubelet_args) {
      const bool is_implied =
          name == "node-ip" && value == machine_.address &&
          (!flag(name).empty() || (machine_.addresses.size() < 2 && machine_.members.empty()));
      if (!is_implied) change_flag(name, value);
    }
  }

  Draft& draft_;
  const NewMachine& machine_;
};

}  // namespace

void adapt_kubelet(Draft& draft) { KubeletAdapter(draft).adapt(); }

}  // namespace replacement

std::string archived_socket(const ArchivedNode& archived) {
  const auto& files = *archived.files();
  auto socket = flag_value(archived.record().kubelet_command, "container-runtime-endpoint")
                    .value_or(attempt([&] { return kubelet_socket(files); }).value.value_or(""));
  if (socket.empty()) {
    const auto config = attempt(
        [&] { return first_mapping(files.read(paths::kubelet_config).value_or(""), "it"); });
    if (config && *config) socket = string_in(**config, "/containerRuntimeEndpoint");
  }
  if (socket.empty()) return socket_of_runtime("containerd");  // the kubelet's default
  return socket.starts_with('/') ? "unix://" + socket : socket;
}

}  // namespace kcluster
