#include "phases/addons/sources.h"

#include <algorithm>

#include "base/error.h"
#include "base/file_names.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "phases/addons/named.h"
#include "phases/network/read_manifests.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/inputs.h"
#include "phases/setup/tool_directory.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

NetworkManifest build_kustomization(const std::string& directory, const Ports& here) {
  constexpr int kNoSuchProgram = 127;
  const ToolDirectory scratch("kustomize", here);
  const auto output = scratch.path() / "output";  // run() keeps only the first megabytes
  const auto built =
      here.system.run({"sh", "-c", R"(exec kubectl kustomize "$0" >"$1")", directory, output});
  if (built.exit == kNoSuchProgram)
    throw Error(directory + " is a kustomization, but kubectl is not in this machine's PATH",
                "install kubectl here, or name the output of `kubectl kustomize`", Exit::usage);
  if (built.exit != 0)
    throw Error("kubectl kustomize " + directory + " failed: " + mask_text(trim(built.err)),
                "correct the kustomization", Exit::usage);
  const auto text = here.files.read(output).value_or("");
  return {directory, hex(sha256(text)), parse_objects(text, directory)};
}

/// As kubectl takes a directory: its manifests in the order of their names, without subdirectories.
void add_directory(const ManifestSource& source, const Ports& here,
                   std::vector<NetworkManifest>& manifests) {
  const auto names = here.files.list(source.location).value_or(std::vector<std::string>{});
  const auto has = [&](const char* name) { return std::ranges::count(names, name) > 0; };
  if (!source.sha256.empty())
    throw Error(source.location + " is a directory, which has no checksum",
                "name the manifests themselves", Exit::usage);
  if (has("kustomization.yaml") || has("kustomization.yml") || has("Kustomization"))
    return manifests.push_back(build_kustomization(source.location, here));
  if (has("Chart.yaml"))
    throw Error(source.location + " is a chart", "name it under `chart`", Exit::usage);
  const auto before = manifests.size();
  for (const auto& name : names)
    if (!name.starts_with('.') && has_manifest_extension(name))
      manifests.push_back(read_manifest({Path(source.location) / name, ""}, here));
  if (manifests.size() == before)
    throw Error(source.location + " has no .yaml, .yml or .json file",
                "name the manifests themselves", Exit::usage);
}

/// A file may be empty, as for kubectl. A whole entry may not: after a failed download, --prune
/// would remove everything that it had.
void add_source(ManifestSource source, const Ports& here, std::vector<NetworkManifest>& manifests) {
  source.location = with_home(source.location, here);
  const auto before = std::ssize(manifests);
  const auto stat =
      source.is_url() ? std::nullopt : here.files.look(here.files.resolved(source.location));
  if (stat && stat->kind == Stat::Kind::folder)
    add_directory(source, here, manifests);
  else
    manifests.push_back(read_manifest(source, here));
  if (std::all_of(manifests.begin() + before, manifests.end(),
                  [](const NetworkManifest& each) { return each.objects.empty(); }))
    throw Error(source.name() + " contains no objects",
                "check that it is complete, or take it out of `manifests`", Exit::usage);
}

void add_tree(const Path& path, const Ports& here, Sha256& digest, int depth = 0) {
  constexpr int kDeepest = 32;  // links may form a loop
  const auto stat = here.files.look(here.files.resolved(path));
  if (!stat || stat->kind != Stat::Kind::folder)
    return digest.add(sha256(read_input(path, "chart", here)));
  for (const auto& name : here.files.list(path).value_or(std::vector<std::string>{})) {
    if (name.starts_with('.') || depth == kDeepest) continue;
    digest.add(sha256(name));
    add_tree(path / name, here, digest, depth + 1);
  }
}

std::string chart_digest(const AddonSpec& spec, const Ports& here) {
  Sha256 digest;
  if (spec.has_local_chart()) add_tree(spec.chart, here, digest);
  for (const auto& path : spec.values_files)
    digest.add(sha256(read_input(path, "values file", here)));
  digest.add(spec.values.dump());
  return hex(digest.finish());
}

}  // namespace

std::vector<ListedAddon> read_addons(const MachinesFile& file, const Ports& here) {
  std::vector<ListedAddon> addons;
  for (const auto& spec : file.setup.addons) {
    if (!unbundled(spec, file).empty()) continue;
    auto& addon = addons.emplace_back(ListedAddon{spec, {}, ""});
    addon.spec.chart = with_home(spec.chart, here);
    for (const auto& source : spec.manifests)
      add_source(source, with_file_downloads(file, here), addon.manifests);
    if (spec.is_by_name) complete_named_addon(addon, file);
    if (spec.chart.empty()) continue;
    addon.chart_digest = chart_digest(addon.spec, here);
    *addon.archive = bundled_download(chart_source(spec), file).value_or("");
  }
  return addons;
}

}  // namespace kcluster
