#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/json_in.h"
#include "base/text.h"
#include "config/machines_reader.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "kubernetes/quantity.h"

namespace kcluster {
namespace {

bool is_at_or_below(const std::string& path, const std::string& directory) {
  return path == directory || path.starts_with(directory + "/");
}

bool is_cluster_key_or_certificate(const std::string& path, const ClusterConfiguration& cluster) {
  if (const auto& etcd = cluster.external_etcd;
      etcd && (path == etcd->ca_file || path == etcd->cert_file || path == etcd->key_file))
    return false;
  return std::ranges::any_of(
      std::array{"/ca.", "/sa.", "/apiserver.", "/apiserver-kubelet-client.",
                 "/apiserver-etcd-client.", "/front-proxy-ca.", "/front-proxy-client.", "/etcd/"},
      [&](const char* start) { return path.starts_with(cluster.certificates_dir + start); });
}

/// Whether other commands of kcluster write it.
bool is_reserved(const std::string& path, const ClusterConfiguration& cluster) {
  for (const auto* each :
       {paths::state, paths::machine_setup, paths::encryption, paths::kubelet_config,
        paths::kubelet_instance_config, paths::kubelet_flags, paths::kubelet_pki, paths::admin_conf,
        paths::super_admin_conf, paths::kubelet_conf, paths::bootstrap_kubelet_conf,
        paths::controller_manager_conf, paths::scheduler_conf, cluster.local_etcd.data_dir.c_str()})
    if (is_at_or_below(path, each)) return true;
  for (const auto* component : kControlPlanePods)
    if (path == fmt::format("{}/{}.yaml", paths::manifests, component)) return true;
  return is_cluster_key_or_certificate(path, cluster);
}

class NodeFilesDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    for (const auto& pointer : items_of("/files")) node_file(pointer);
    for (const auto& pointer : items_of("/kubelet")) kubelet(pointer);
    for (const auto& pointer : items_of("/hooks")) hook(pointer);
  }

 private:
  /// The machines that match the entry's role, names and labels.
  std::vector<std::string> selected(const std::string& pointer) {
    const auto role = at(pointer + "/role");
    const auto names = texts_at(pointer + "/machines");
    if (!role.empty() && role != "control-plane" && role != "worker")
      invalid(pointer + "/role", "role", "use control-plane or worker");
    std::vector<std::string> found;
    for (const auto& machine : file_.machines) {
      auto labels = machine.labels;
      if (const auto& wanted = value_in(yaml_.root, pointer + "/labels"); wanted.is_object())
        labels.update(wanted);
      if ((role.empty() || machine.control_plane == (role == "control-plane")) &&
          (names.empty() || std::ranges::count(names, machine.name) > 0) &&
          labels == machine.labels)
        found.push_back(machine.name);
    }
    for (const auto& name : names)
      if (std::ranges::count(file_.machines, name, &MachineSpec::name) == 0)
        faults_.error(yaml_, pointer + "/machines", "there is no machine \"" + name + "\"",
                      "use a name from the list of machines");
    if (found.empty())
      faults_.warning(yaml_, pointer, "matches no machine",
                      "check its role, machines and labels; only the labels in this file count");
    return found;
  }

  /// YAML reads an unquoted 0644 as an octal number, and 644 as a decimal one.
  void mode(const std::string& pointer, std::optional<unsigned>& target) {
    const auto given = at(pointer);
    if (given.empty()) return;
    const std::size_t prefix = given.starts_with("0o") ? 2 : given.size() == 4 && given[0] == '0';
    const auto digits = given.substr(prefix);
    if (digits.size() != 3 || digits.find_first_not_of("01234567") != std::string::npos)
      return invalid(pointer, "mode", "use three octal digits, such as 0644");
    const auto bits = static_cast<unsigned>(std::stoul(digits, nullptr, 8));
    target = bits;
    // Tools that rewrite YAML turn 0644 into 420. As octal digits, those give others more than the
    // owner.
    if (prefix == 0 && yaml_.spellings.contains(pointer) &&
        ((bits | bits >> 3) & ~(bits >> 6) & 7) != 0)
      faults_.error(yaml_, pointer, given + " looks like a decimal number",
                    fmt::format("write it in octal: 0{:o}, or 0{} if you mean that",
                                std::stoul(given), given));
  }

  void check_path(const std::string& pointer, const FileSpec& spec) {
    const std::filesystem::path path = spec.path;
    if (std::ranges::any_of(spec.path, [](unsigned char each) { return each < ' '; }))
      return faults_.error(yaml_, pointer, "the path contains a line break or a control character",
                           "write it on one line");
    if (!path.is_absolute() || !path.has_filename() ||
        path.lexically_normal().string() != spec.path)
      return invalid(pointer, "path", "use the absolute path of a file on the machines");
    if (is_reserved(spec.path, file_.config.cluster))
      faults_.error(yaml_, pointer, spec.path + " is written by kcluster itself",
                    "change the configuration that it is made from, or use another path");
    for (const auto& other : file_.setup.files)
      if (const auto both = std::ranges::find_first_of(spec.machines, other.machines);
          both != spec.machines.end() &&
          (is_at_or_below(spec.path, other.path) || is_at_or_below(other.path, spec.path)))
        faults_.error(yaml_, pointer, fmt::format("{} already gets {}", *both, other.path),
                      "list each file once for each machine");
  }

  void node_file(const std::string& pointer) {
    FileSpec spec;
    spec.machines = selected(pointer);
    spec.path = at(pointer + "/path");
    spec.source = local_file(pointer + "/source");
    spec.owner = at(pointer + "/owner");
    const bool has_content = value_in(yaml_.root, pointer + "/content").is_string();
    if (has_content == !spec.source.empty())
      faults_.error(yaml_, pointer, "needs exactly one of source and content",
                    "name a file on this machine, or write the text here");
    spec.content = std::make_shared<const Secret>(at(pointer + "/content"));
    mode(pointer + "/mode", spec.mode);
    if (spec.owner.starts_with('-') || split(spec.owner, ':').size() > 2 ||
        lower(spec.owner).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-:") !=
            std::string::npos)
      invalid(pointer + "/owner", "owner", "use USER or USER:GROUP, as names or numbers");
    check_path(pointer + "/path", spec);
    file_.setup.files.push_back(std::move(spec));
  }

  void check_quantities(const std::string& settings) {
    for (const std::string key : {"/systemReserved", "/kubeReserved", "/evictionHard",
                                  "/evictionSoft", "/evictionMinimumReclaim"}) {
      const auto& amounts = value_in(yaml_.root, settings + key);
      if (!amounts.is_object()) continue;
      for (const auto& each : amounts.items())
        if (const auto text = string_in(each.value(), "");
            !text.empty() && !is_quantity(text) &&
            !(key.starts_with("/eviction") && text.ends_with('%')))
          faults_.error(yaml_, settings + key,
                        fmt::format("invalid quantity \"{}\" for {}", text, each.key()),
                        "use one such as 500m, 1G or 1Gi");
    }
  }

  void kubelet(const std::string& pointer) {
    const auto names = selected(pointer);
    const auto& settings = value_in(yaml_.root, pointer + "/settings");
    if (!settings.is_object())
      return invalid(pointer + "/settings", "", "add fields of a KubeletConfiguration");
    check_quantities(pointer + "/settings");
    for (auto& machine : file_.machines)
      if (std::ranges::count(names, machine.name) > 0) machine.kubelet.merge_patch(settings);
  }

  void hook(const std::string& pointer) {
    using enum Hook::Moment;
    constexpr Hook::Moment kMoments[] = {before_join, before_drain, after_ready};
    Hook made{decode_user_program(yaml_, pointer, faults_)};
    const auto* moment = std::ranges::find(kMoments, at(pointer + "/when"), moment_name);
    if (moment == std::end(kMoments))
      return invalid(pointer + "/when", "value", "use beforeJoin, beforeDrain or afterReady");
    made.moment = *moment;
    made.local = value_in(yaml_.root, pointer + "/local") == true;
    made.machines = selected(pointer);
    if (std::ranges::count(file_.setup.hooks, made.name, &Hook::name) > 0)
      faults_.error(yaml_, pointer + "/name", "another hook has this name", "use each name once");
    file_.setup.hooks.push_back(std::move(made));
  }
};

}  // namespace

void decode_node_files(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  NodeFilesDecoder(yaml, file, faults).decode();
}

}  // namespace kcluster
