#include "phases/addons/helm.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "config/duration.h"
#include "diagnosis/mask.h"
#include "kube/kubeconfig.h"
#include "machines/access/user_access.h"
#include "machines/access/user_kubeconfig.h"
#include "phases/addons/chart_archive.h"
#include "phases/setup/inputs.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;
constexpr int kNoSuchProgram = 127;
constexpr std::pair kServerDryRunSince{3, 13};

/// "v3.19.0+g3d8990f"
std::pair<int, int> major_and_minor(std::string_view text) {
  std::pair version{3, 0};
  text.remove_prefix(std::min(text.find_first_of("0123456789"), text.size()));
  const auto* end = text.data() + text.size();
  const auto* dot = std::from_chars(text.data(), end, version.first).ptr;
  if (dot != end) std::from_chars(dot + 1, end, version.second);
  return version;
}

bool mentions(const std::string& message, std::initializer_list<const char*> parts) {
  return std::ranges::any_of(
      parts, [&](const char* part) { return message.find(part) != std::string::npos; });
}

}  // namespace

Helm::Helm(const ListedAddon& addon, const MachinesFile& file, Ports& here)
    : addon_(addon.spec),
      archive_(*addon.archive),
      file_(file),
      here_(here),
      scratch_("helm", here) {
  auto direct = proxy_exceptions(file);
  for (const auto& machine : file.machines)
    if (machine.control_plane) direct.push_back(machine.address);
  write("environment", downloads_through_file_proxy(file, here)
                           ? proxy_environment(*file.setup.proxy, direct).reveal()
                           : "");
  version_ = major_and_minor(run({"version", "--template={{.Version}}"}));
  if (archive_.empty()) archive_ = fetch_chart();
  chart_ = write("chart.tgz", archive_);
}

/// Some versions of Helm report a pull on standard output, so no command whose output is read may
/// pull. As in Helm, a path that exists comes before REPOSITORY/NAME.
std::string Helm::fetch_chart() {
  const auto& files = here_.files;
  const auto path = files.resolved(std::filesystem::absolute(addon_.chart));
  const auto local =
      addon_.has_local_chart() || addon_.repository.empty() ? files.look(path) : std::nullopt;
  if (local && local->kind != Stat::Kind::folder) return read_input(path, "chart", here_);
  const auto directory = scratch_.path() / "fetched";
  here_.files.make_dir(directory, 0700);
  Words words{local ? "package" : "pull", "--destination=" + directory.string()};
  std::ranges::copy(local ? Words{"--", path} : pull_arguments(), std::back_inserter(words));
  run(words);
  const auto names = files.list(directory).value_or(Words());
  if (names.size() != 1)
    throw Error(fmt::format("helm {} gave {} files for the add-on {} instead of one", words.front(),
                            names.size(), addon_.name),
                "run `helm pull` yourself, and name that file as the chart");
  return files.read(directory / names.front()).value_or("");
}

void Helm::check_chart() { run({"show", "chart", chart_}); }

Release Helm::render_templates(const std::optional<Release>& installed) {
  Words words{"template", "--skip-tests", "--kube-version=" + file_.version()};
  if (installed) words.emplace_back("--is-upgrade");
  // For the function lookup. With it, Helm 4 would also make the checks that render() has failed.
  if (!kubeconfig_.empty() && version_ >= kServerDryRunSince && version_.first == 3)
    words.emplace_back("--dry-run=server");
  return parse_rendered_templates(run(with_release(words)), addon_.name, addon_.namespace_);
}

/// `helm show crds` of Helm 3 puts no separator between its files. Only `helm template` knows
/// which subcharts the values disable, but some charts cannot be rendered without their cluster.
std::vector<Json> Helm::definitions() {
  auto all = chart_definitions(archive_, addon_.chart);
  if (all.empty()) return all;
  const auto enabled = attempt([&] {
    const Words words{"template", "--include-crds", "--kube-version=" + file_.version()};
    const auto rendered = parse_rendered_templates(run(with_release(words)), addon_.name, "");
    std::set<std::string> names;
    for (const auto* objects : {&rendered.objects, &rendered.hooks})
      for (const auto& each : *objects) names.insert(string_in(each, "/metadata/name"));
    return names;
  });
  if (enabled)
    std::erase_if(all, [&](const Json& each) {
      return !enabled->contains(string_in(each, "/metadata/name"));
    });
  return all;
}

void Helm::log_in(Remote& leader) {
  const auto access = find_user_access(admin_kubeconfig(leader), file_, here_);
  kubeconfig_ = "--kubeconfig=" + write("kubeconfig", kubeconfig_text(access.kubeconfig));
}

/// Helm's dry run stops at things that an earlier step of the run may settle. The plan checks those
/// itself, from the rendered objects.
Release Helm::render(const std::optional<Release>& installed) {
  try {
    const auto printed =
        run(with_release({"upgrade", "--install", "--reset-values", "--output=json",
                          version_ >= kServerDryRunSince ? "--dry-run=server" : "--dry-run"}));
    return parse_release(require_json(printed, "Helm's output"));
  } catch (const Error& error) {
    if (!mentions(error.what(), {"invalid ownership metadata", "no matches for kind",
                                 "another operation", "has no deployed releases"}))
      throw;
  }
  return render_templates(installed);
}

void Helm::install(const std::optional<Release>& installed, const std::string& description) {
  Words words{"upgrade",
              "--install",
              "--create-namespace",
              "--reset-values",
              "--description=" + description,
              "--timeout=" + duration_text(addon_.timeout)};
  if (applies_server_side(installed))
    words.insert(words.end(), {"--server-side=true", "--force-conflicts"});
  run(with_release(words));
}

bool Helm::applies_server_side(const std::optional<Release>& installed) const {
  return version_.first >= 4 && (!installed || installed->server_side || installed->chart.empty());
}

/// Helm has no --repo for OCI registries.
Words Helm::pull_arguments() const {
  Words words;
  auto chart = addon_.chart;
  const auto& repository = addon_.repository;
  if (repository.starts_with("oci://"))
    chart.insert(0, repository.ends_with('/') ? repository : repository + "/");
  else if (!repository.empty())
    words.push_back("--repo=" + repository);
  if (!addon_.version.empty()) words.push_back("--version=" + addon_.version);
  words.insert(words.end(), {"--", chart});
  return words;
}

Words Helm::with_release(Words words) {
  if (!kubeconfig_.empty()) words.push_back(kubeconfig_);
  words.push_back("--namespace=" + addon_.namespace_);
  const auto add_values = [&](const std::string& text) {
    words.push_back("--values=" + write(fmt::format("values-{}.yaml", words.size()), text));
  };
  for (const auto& path : addon_.values_files) add_values(read_input(path, "values file", here_));
  add_values(write_yaml(addon_.values));
  words.insert(words.end(), {"--", addon_.name, chart_});
  return words;
}

std::string Helm::write(const std::string& name, const std::string& text) {
  here_.files.write(scratch_.path() / name, text, {0600, Secrecy::secret});
  return scratch_.path() / name;
}

/// The user's HELM_KUBE… variables are for their own kubeconfig, and would lead to another cluster.
std::string Helm::run(const Words& words) {
  const char* script =
      "set -a; . \"$0/environment\"; unset HELM_KUBECONTEXT HELM_KUBEAPISERVER HELM_KUBETOKEN "
      "HELM_KUBEASUSER HELM_KUBEASGROUPS HELM_KUBECAFILE HELM_DRIVER; "
      "exec helm \"$@\" >\"$0/.output\"";
  Words argv{"sh", "-c", script, scratch_.path()};
  argv.insert(argv.end(), words.begin(), words.end());
  const auto outcome = here_.system.run(argv);
  if (outcome.exit == 0) return here_.files.read(scratch_.path() / ".output").value_or("");
  if (outcome.exit == kNoSuchProgram)
    throw Error("the add-on " + addon_.name + " is a chart, but helm is not in this machine's PATH",
                "install Helm 3 or 4 on the machine that runs kcluster apply", Exit::usage);
  const auto after_warnings = ("\n" + outcome.err).find("\nError: ");
  const auto message =
      mask_text(trim(outcome.err.substr(after_warnings == std::string::npos ? 0 : after_warnings)));
  throw Error(
      fmt::format("helm {} failed for the add-on {}: {}", words.front(), addon_.name, message),
      remedy_for(message));
}

std::string Helm::remedy_for(const std::string& message) const {
  if (mentions(message, {"cluster unreachable"}))
    return "helm runs on this machine, which has to reach the API server directly";
  if (!mentions(message, {"401 Unauthorized", "status code 401", "basic credential not found"}))
    return "correct the add-on's entry, then run: " + file_.command("apply");
  if (addon_.chart.starts_with("oci://") || addon_.repository.starts_with("oci://"))
    return "log in first: helm registry login HOST";
  return "run `helm repo add NAME URL --username USER`, and write `chart: NAME/CHART` without "
         "`repository`";
}

}  // namespace kcluster
