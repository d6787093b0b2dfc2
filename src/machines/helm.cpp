#include "machines/helm.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/duration.h"
#include "diagnosis/mask.h"
#include "host/random.h"
#include "kube/kubeconfig.h"
#include "machines/inputs.h"
#include "machines/user_kubeconfig.h"
#include "phases/etcd/open_backup.h"
#include "phases/network/read_manifests.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;
constexpr int kNoSuchProgram = 127;

/// Preferably in memory, where it does not outlast a power failure.
Path scratch_path(const Ports& here) {
  const Path runtime = here.environment("XDG_RUNTIME_DIR").value_or("");
  const auto stat = runtime.is_absolute() ? here.files.look(runtime) : std::nullopt;
  const bool is_own = stat && stat->uid == here.system.facts().uid;
  return (is_own ? runtime : temporary_directory(here)) / ("kcluster-helm-" + hex(random_bytes(8)));
}

void add_chart_source(const AddonSpec& addon, Words& words) {
  if (!addon.repository.empty()) words.push_back("--repo=" + addon.repository);
  if (!addon.version.empty()) words.push_back("--version=" + addon.version);
}

}  // namespace

Helm::Helm(const MachinesFile& file, Ports& here)
    : file_(file), here_(here), scratch_(here.files, scratch_path(here)) {
  auto direct = proxy_exceptions(file);
  for (const auto& machine : file.machines)
    if (machine.control_plane) direct.push_back(machine.address);
  write("environment", downloads_through_file_proxy(file, here)
                           ? proxy_environment(*file.setup.proxy, direct).reveal()
                           : "");
}

void Helm::check_chart(const AddonSpec& addon) {
  Words words{"show", "chart"};
  add_chart_source(addon, words);
  words.insert(words.end(), {"--", addon.chart});
  run(addon, words);
}

void Helm::log_in(Remote& leader) {
  kubeconfig_ = "--kubeconfig=" + write("kubeconfig", kubeconfig_text(admin_kubeconfig(leader)));
}

void Helm::install(const AddonSpec& addon) {
  Words words{"upgrade",
              "--install",
              kubeconfig_,
              "--namespace=" + addon.namespace_,
              "--create-namespace",
              "--reset-values",
              "--timeout=" + duration_text(addon.timeout)};
  add_chart_source(addon, words);
  const auto add_values = [&](const std::string& text) {
    words.push_back("--values=" + write(fmt::format("values-{}.yaml", words.size()), text));
  };
  for (const auto& path : addon.values_files) add_values(read_input(path, "values file", here_));
  add_values(write_yaml(addon.values));
  words.insert(words.end(), {"--", addon.name, addon.chart});
  run(addon, words);
}

std::vector<Json> Helm::objects(const AddonSpec& addon) {
  const auto text =
      run(addon, {"get", "manifest", kubeconfig_, "--namespace=" + addon.namespace_, addon.name});
  auto objects = parse_objects(text, "the release " + addon.name);
  for (auto& object : objects)
    if (string_in(object, "/metadata/namespace").empty())
      object["metadata"]["namespace"] = addon.namespace_;
  return objects;
}

std::string Helm::write(const std::string& name, const std::string& text) {
  here_.files.write(scratch_.path() / name, text, {0600, Secrecy::secret});
  return scratch_.path() / name;
}

/// The user's HELM_KUBE… variables are for their own kubeconfig, and would lead to another cluster.
std::string Helm::run(const AddonSpec& addon, const Words& words) {
  Words argv{
      "sh", "-c",
      "set -a; . \"$0/environment\"; unset HELM_KUBECONTEXT HELM_KUBEAPISERVER HELM_KUBETOKEN "
      "HELM_KUBEASUSER HELM_KUBEASGROUPS HELM_KUBECAFILE HELM_DRIVER; "
      "exec helm \"$@\" >\"$0/output\"",
      scratch_.path()};
  argv.insert(argv.end(), words.begin(), words.end());
  const auto outcome = here_.system.run(argv);
  if (outcome.exit == 0) return here_.files.read(scratch_.path() / "output").value_or("");
  if (outcome.exit == kNoSuchProgram)
    throw Error("the add-on " + addon.name + " is a chart, but helm is not in this machine's PATH",
                "install Helm 3 or 4 on the machine that runs kcluster apply", Exit::usage);
  const bool unreachable = outcome.err.find("cluster unreachable") != std::string::npos;
  throw Error(fmt::format("helm {} failed for the add-on {}: {}", words.front(), addon.name,
                          mask_text(trim(outcome.err))),
              unreachable ? "helm runs on this machine, which has to reach the API server directly"
                          : "correct the add-on's entry, then run: " + file_.command("apply"));
}

}  // namespace kcluster
