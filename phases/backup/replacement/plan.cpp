#include "phases/backup/replacement/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "node/certs/generate.h"
#include "node/certs/kubeconfig.h"
#include "node/edit_files.h"
#include "observe/static_pods.h"
#include "phases/backup/replacement/draft.h"
#include "plan/pods/control_plane.h"

namespace kcluster {
namespace replacement {
namespace {

/// A copy such as kube-apiserver.yaml.bak competes with the manifest itself.
void settle_stray_manifest(const StaticPodFile& file, Draft& draft) {
  const auto component = string_in(file.pod, "/metadata/name");
  const auto usual = manifest_path(component);
  if (file.path == usual || Path(file.path).parent_path() != paths::manifests) return;
  if (draft.files.look(usual)) {
    draft.files.remove(file.path);
    draft.gap(fmt::format("{} is not restored: it is a second manifest of {}, beside {}", file.path,
                          component, usual),
              {file.path});
  } else {
    draft.files.move(file.path, usual);
    draft.change(fmt::format("{} becomes {}", file.path, usual), {file.path});
  }
}

/// The archived configuration, at the machine's name and address.
Config configuration_of(const Draft& draft) {
  auto config = draft.before;
  config.init.node.name = draft.machine.name;
  config.init.local_api = {draft.machine.address,
                           draft.machine.port.value_or(config.init.local_api.bind_port)};
  auto& endpoint = config.cluster.control_plane_endpoint;
  endpoint =
      draft.own.addresses_in(draft.machine.endpoint.empty() ? endpoint : draft.machine.endpoint);
  return config;
}

void add_missing_manifests(const Config& config, Draft& draft) {
  for (const std::string component : kControlPlanePods) {
    const auto pod = attempt([&] { return read_pod(draft.files, component); });
    if ((pod && !pod->is_null()) || (component == "etcd" && config.cluster.external_etcd)) continue;
    auto around = usual_surroundings();
    around.external_ca = !draft.files.look(Path(config.cluster.certificates_dir) / "ca.key");
    const auto pods = plan_control_plane(config, around);
    for (const auto& each : {pods.apiserver, pods.controller_manager, pods.scheduler,
                             plan_etcd(config, around, draft.machine.members).pod})
      if (each.name == component)
        draft.files.write(manifest_path(component), write_yaml(static_pod(each)), {0600});
    draft.gap(fmt::format("{} was {}, so it is generated from the stored configuration",
                          manifest_path(component), pod ? "missing" : "invalid"),
              {manifest_path(component)});
  }
}

bool is_named_by_manifest(const std::string& path, const Files& files) {
  return std::ranges::any_of(kControlPlanePods, [&](const char* component) {
    return files.read(manifest_path(component)).value_or("").find(path) != std::string::npos;
  });
}

void add_missing_credentials(const Config& config, Draft& draft) {
  const auto generate = [&](const std::string& path, const std::function<void()>& make) {
    if (draft.files.look(path) || draft.machine_files.look(path)) return;
    const auto made = attempt(make);
    draft.gap(path + " was missing, " +
              (made ? "so it is generated" : "and cannot be generated: " + made.why));
  };
  const auto certificates = plan_certificates(config);
  for (const auto& row : certificates.rows)
    if (!row.authority.empty() && (row.name == "etcd-healthcheck-client" ||
                                   is_named_by_manifest(row.certificate, draft.files)))
      generate(row.certificate,
               [&] { certificate(certificates, row.name, draft.files, draft.now); });
  const auto kubeconfigs = plan_kubeconfigs(config);
  const auto kubelets = running_kubelet_flag(draft.files, draft.plan.kubelet_command, "kubeconfig");
  for (const auto& row : kubeconfigs.rows)
    if (row.name == "admin" ||
        (row.name == "kubelet" && (kubelets.empty() || kubelets == row.path)) ||
        is_named_by_manifest(row.path, draft.files))
      generate(row.path, [&] { kubeconfig(kubeconfigs, row.name, draft.files, draft.now); });
}

/// A newer backup has named them when it was taken.
void name_lacking_files(Draft& draft) {
  for (const auto& [path, reason] : draft.seen.absent)
    if (!draft.archived.has_warned_of(path))
      draft.gap(fmt::format("the backup lacks {}: {}", path.string(), reason));
  for (const auto& warning : draft.seen.warnings) draft.gap(warning);
  draft.gap("it was taken by a kcluster that did not archive the kubelet's unit, " +
            std::string(paths::kubelet_defaults) +
            ", the runtime's registry settings or /etc/hosts");
}

void require_cluster_ca(const Draft& draft) {
  const auto ca = Path(draft.before.cluster.certificates_dir) / "ca.crt";
  const auto named = component_file(draft.files, "kube-apiserver", flag_names::client_ca_file);
  if (draft.files.look(named.empty() ? ca : Path(named))) return;
  throw Error("the archive has no control plane: it lacks the cluster's CA",
              "use a backup that was taken on a control plane", Exit::usage);
}

}  // namespace

void Draft::change(std::string what, const std::vector<Path>& differing) {
  plan.changes.push_back(std::move(what));
  for (const auto& path : differing) explain(path);
}

void Draft::gap(std::string what, const std::vector<Path>& differing) {
  plan.gaps.push_back(std::move(what));
  for (const auto& path : differing) explain(path);
}

std::vector<Path> Draft::paths_of(FileRole role) const {
  std::set<Path> found;
  for (const auto& [path, its_role] : seen.roles)
    if (its_role == role && files.look(path)) found.insert(files.resolved(path));
  return {found.begin(), found.end()};
}

bool Draft::edit(const Path& path, const std::function<std::string(const std::string&)>& change) {
  const auto place = files.resolved(path);
  const auto stat = files.look(place);
  if (!stat) return false;
  const Secret text(files.read(place).value_or(""));
  const Secret edited(change(text.reveal()));
  if (!files.write(place, edited.reveal(), {stat->mode, Secrecy::secret})) return false;
  files.own(place, stat->uid, stat->gid);
  return true;
}

void choose_static_pods(Draft& draft) {
  for (const auto& file : static_pod_files(draft.files)) {
    if (file.is_control_plane()) {
      settle_stray_manifest(file, draft);
    } else if (draft.machine.is_copy) {
      draft.files.remove(file.path);
      draft.change(
          fmt::format("the static pod {} is left out, because it could take the original's place",
                      file.name()));
    }
  }
  if (draft.is_successor()) return;
  // As after a join, unless a static pod such as kube-vip needs it.
  if (std::ranges::none_of(static_pod_files(draft.files), [](const StaticPodFile& file) {
        return file.pod.dump().find(paths::super_admin_conf) != std::string::npos;
      }))
    draft.files.remove(paths::super_admin_conf);
}

void add_missing_files(Draft& draft) {
  const auto config = configuration_of(draft);
  add_missing_manifests(config, draft);
  add_missing_credentials(config, draft);
}

}  // namespace replacement

Replacement plan_replacement(const ArchivedNode& archived, const NewMachine& machine,
                             const Files& machine_files, Time now) {
  using namespace replacement;
  Replacement plan;
  plan.kubelet_command = archived.record().kubelet_command;
  const auto files = archived.copy_files();
  Draft draft{archived, machine, machine_files, now, *files, plan};
  choose_static_pods(draft);
  draft.before = running_configuration(archived.stored_configuration(), *files);
  draft.seen = observe_backup(*files, plan.kubelet_command);
  require_cluster_ca(draft);
  if (!archived.has_record()) name_lacking_files(draft);
  substitute_identity(draft);
  adapt_kubelet(draft);
  add_missing_files(draft);
  reissue_certificates(draft);
  place_on_machine(draft);
  name_unusual_paths(draft);
  name_unmountable_volumes(draft);
  return plan;
}

std::string successor_address(const ArchivedNode& archived, const NewMachine& machine) {
  if (machine.members.empty()) return machine.address;
  const auto same = std::ranges::find(machine.members, archived.configuration().init.node.name,
                                      &InitialMember::name);
  return url_host((same == machine.members.end() ? machine.members.front() : *same).peer_url);
}

}  // namespace kcluster
