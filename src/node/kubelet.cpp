#include "node/kubelet.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "manifest/kubelet_files.h"
#include "manifest/merge_kubelet.h"
#include "observe/surroundings.h"
#include "plan/components.h"
#include "plan/hardening.h"

namespace kcluster {
namespace {

constexpr const char* kUnit = "kubelet.service";
constexpr Mode kReadable{0644, Secrecy::open}, kOnlyRoot{0600, Secrecy::open};

struct Wanted {
  const char* path;
  const std::string& text;
  Mode mode = kReadable;
};

bool lies_there(const Files& files, const Wanted& wanted) {
  const auto stat = files.look(wanted.path);
  return stat && stat->mode == wanted.mode.bits && files.read(wanted.path) == wanted.text;
}

/// null: there is none, or a broken one, by which no kubelet runs.
Json config_here(const Files& files) {
  const auto path = kubelet_config_file(files);
  const auto config = attempt([&] { return one_mapping(files.read(path).value_or(""), path); });
  return config ? config->value_or(Json()) : Json();
}

/// Else the next upgrade of its package would make it readable again. Packages name that directory
/// in both ways.
void keep_mode_in_packages(std::string_view path, System& system) {
  constexpr std::string_view kUnits = "/lib/systemd/system/";
  if (path.starts_with("/usr")) path.remove_prefix(std::string_view("/usr").size());
  if (!path.starts_with(kUnits)) return;
  for (const std::string root : {"", "/usr"})
    system.run({"dpkg-statoverride", "--add", "root", "root", "0600", root + std::string(path)});
}

/// A file that needs no change keeps its comments.
bool has_config(const KubeletPlan& plan, const Files& files) {
  return config_here(files) == merge_kubelet(plan).config;
}

}  // namespace

void hide_hardened_kubelet_files(Files& files, System& system) {
  if (!is_hardened_kubelet(config_here(files))) return;
  auto paths = kubelet_unit_files(files);
  paths.push_back(kubelet_config_file(files));
  for (const auto& path : paths) {
    const auto stat = files.look(path);
    if (!stat || stat->kind != Stat::Kind::file) continue;
    attempt([&] {  // /usr may be read-only; `audit` then names the file
      files.write(path, files.read(path).value(), kOnlyRoot);
      keep_mode_in_packages(path, system);
    });
  }
}

void kubelet_start(const KubeletPlan& plan, Files& files, System& system, const Tell& tell_to) {
  const KubeletFiles texts = kubelet_files(plan);
  std::vector<Wanted> all{{paths::kubelet_flags, texts.flags}};
  if (plan.socket_is_local) all.push_back({paths::kubelet_instance_config, texts.instance_config});
  const auto config = one_mapping(texts.config, paths::kubelet_config).value_or(Json());
  all.push_back(
      {paths::kubelet_config, texts.config, is_hardened_kubelet(config) ? kOnlyRoot : kReadable});
  const bool unit = system.unit_file_state(kUnit).has_value();
  const bool ready = std::all_of(all.begin(), all.end(),
                                 [&](const Wanted& file) { return lies_there(files, file); });
  if (ready && unit && system.active(kUnit)) return;
  // Also one that systemd is about to start again: it shall not read half of the files.
  if (unit && !ready) system.unit(kUnit, UnitAction::stop);
  if (!files.look(paths::kubelet)) files.make_dir(paths::kubelet, 0700);
  for (const auto& file : all) files.write(file.path, file.text, file.mode);
  hide_hardened_kubelet_files(files, system);
  if (!unit) {
    tell(tell_to,
         {Event::Kind::warning, kUnit, "there is no kubelet unit: start the kubelet yourself"});
    return;
  }
  system.unit(kUnit, UnitAction::refresh);
  system.unit(kUnit, UnitAction::start);
}

void upgrade_kubelet_config(const KubeletPlan& plan, Files& files) {
  const auto texts = kubelet_files(plan);
  const auto flags = files.read(paths::kubelet_flags).value_or("");
  const auto next_flags = upgraded_kubelet_flags(flags, plan);
  if (plan.socket_is_local && (next_flags != flags || !files.look(paths::kubelet_instance_config)))
    files.write(paths::kubelet_instance_config, texts.instance_config, kReadable);
  if (!has_config(plan, files)) {
    const auto path = kubelet_config_file(files);
    const auto stat = files.look(path);
    files.write(path, texts.config, stat ? Mode{stat->mode, Secrecy::open} : kReadable);
  }
  if (next_flags != flags) files.write(paths::kubelet_flags, next_flags, kReadable);
}

void keep_kubelet_edits(ClusterConfiguration cluster, const std::string& old_version,
                        KubeletEdits kept, const Files& files, KubeletPlan& plan) {
  auto& node = plan.on_node;
  node.config = config_here(files);
  node.defaults = complete_kubelet({.cluster = cluster});
  if (Version::parse(old_version)) cluster.kubernetes_version = old_version;
  node.old_defaults = complete_kubelet({.cluster = std::move(cluster)});
  node.overrides = read_kubelet_overrides(files);
  node.kept = kept;
  node.has_socket_flag =
      kubelet_flag(files, "--container-runtime-endpoint").path == paths::kubelet_flags;
}

bool kubelet_config_is_due(const KubeletPlan& plan, const Files& files) {
  if (plan.socket_is_local && !files.look(paths::kubelet_instance_config)) return true;
  const auto flags = files.read(paths::kubelet_flags).value_or("");
  return upgraded_kubelet_flags(flags, plan) != flags || !has_config(plan, files);
}

// The running kubelet has put its first certificate there itself and uses what it rotates; only its
// next start reads the kubeconfig again, so there is no need to restart it (kubeadm does).
void kubelet_finalize(const KubeletPlan& plan, Files& files) {
  const std::string pem = plan.pki_folder + "/kubelet-client-current.pem";
  if (!files.look(pem)) return;
  const auto kubeconfig = files.read(paths::kubelet_conf);
  if (!kubeconfig)
    throw Error(
        "cannot point " + std::string(paths::kubelet_conf) + " at " + pem + ": no such file",
        "run `kcluster init phase kubeconfig kubelet` first");
  files.write(paths::kubelet_conf, with_rotated_certificate(*kubeconfig, pem),
              {0600, Secrecy::secret});
}

}  // namespace kcluster
