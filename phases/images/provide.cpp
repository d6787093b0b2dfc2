#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <map>
#include <set>

#include "base/error.h"
#include "cri/sandbox_image.h"
#include "kubernetes/firewall.h"
#include "kubernetes/image_name.h"
#include "node/preflight.h"
#include "phases/images/bundle.h"
#include "phases/images/registry.h"
#include "phases/images/skopeo.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

using ImageNames = std::vector<std::string>;

ImageNames lacking(const PullPlan& plan, const Cri& cri) {
  ImageNames made;
  for (const auto& image : plan.images)
    if (!cri.has_image(image)) made.push_back(stored_image_name(image));
  return made;
}

bool holds(const Bundle& bundle, const std::string& name) {
  const auto& held = bundle.layout.images;
  return std::any_of(held.begin(), held.end(), [&](auto& each) { return each.name == name; });
}

/// The image that the runtime makes pods' sandboxes from. Without it no pod starts and nothing says
/// why, so it has to be here, too.
struct SandboxNeed {
  std::string image;   ///< "": not known
  std::string remedy;  ///< how to do with the one that came with the version
};

SandboxNeed sandbox_need(const PullPlan& plan, const Cri& cri, const Ports& ports) {
  SandboxNeed need{sandbox_image(cri, ports.system), {}};
  const auto released = std::ranges::find_if(plan.images, is_pause_image);
  if (!need.image.empty() && released != plan.images.end() && *released != need.image)
    need.remedy = set_sandbox_image(cri.version().name, *released, ports.files);
  return need;
}

void need_sandbox(const SandboxNeed& need, ImageNames& wanted, const Bundle& bundle,
                  const PullPlan& plan, const Tell& sink) {
  const auto name = need.image.empty() ? "" : stored_image_name(need.image);
  if (std::find(wanted.begin(), wanted.end(), name) == wanted.end() || holds(bundle, name)) return;
  settle_findings({error("SandboxImage",
                         fmt::format("the container runtime starts every pod with the image {}, "
                                     "which is neither on this node nor in the bundle",
                                     need.image),
                         need.remedy.empty() ? "create the bundle on a node with the same runtime"
                                             : need.remedy)},
                  plan.ignored, sink);
  std::erase(wanted, name);
}

/// An image is left for later only if it is certain to come: its registry says that it has it, and
/// the runtime has just pulled another one from there.
Findings pull_what_cannot_wait(const PullPlan& plan, Cri& cri, const Ports& ports) {
  auto first = plan, rest = plan;
  first.images.clear();
  rest.images.clear();
  const auto is_deferrable = [&](const auto& image) {
    return std::ranges::count(plan.deferrable, image) > 0;
  };
  std::set<std::string> registries;
  for (const auto& image : plan.deferrable.empty() ? ImageNames() : plan.images)
    if (!is_deferrable(image) && !cri.has_image(image)) registries.insert(registry_of(image));
  std::map<std::string, std::future<bool>> lookups;
  for (const auto& image : plan.images)
    if (is_deferrable(image) && registries.contains(registry_of(image)) && !cri.has_image(image))
      lookups[image] = std::async(std::launch::async, registry_confirms, image, ports.http);
    else
      first.images.push_back(image);
  auto findings = try_pulls(first, cri, ports.clock, ports.tell);
  for (auto& [image, confirmed] : lookups)
    if (!confirmed.get()) rest.images.push_back(image);
  std::ranges::move(try_pulls(rest, cri, ports.clock, ports.tell), std::back_inserter(findings));
  return findings;
}

/// Where there is no registry, the runtime can do with the image that was brought along.
void pull_images(const PullPlan& plan, const SandboxNeed& need, Cri& cri, const Ports& ports) {
  auto findings = pull_what_cannot_wait(plan, cri, ports);
  for (auto& finding : findings)
    if (!need.remedy.empty() && finding.about == need.image)
      finding.remedy += "; or configure the runtime to use another one: " + need.remedy;
  settle_findings(std::move(findings), plan.ignored, ports.tell);
}

void need_all(const ImageNames& wanted, const Bundle& bundle) {
  Error error("the bundle lacks images that this node needs",
              fmt::format("it was created for Kubernetes {}: create one for this cluster's version "
                          "and configuration",
                          bundle.about.kubernetes_version),
              Exit::preflight);
  for (const auto& name : wanted)
    if (!holds(bundle, name))
      error.findings.push_back(
          {Finding::Weight::error, "Bundle", name, "it is not in the bundle", {}});
  if (!error.findings.empty()) throw error;
}

}  // namespace

void provide_images(const PullPlan& wished, const std::string& socket, Ports& ports) {
  const auto cri = ports.cri(socket);
  const auto sandbox = sandbox_need(wished, *cri, ports);
  auto plan = wished;
  plan.images = with_sandbox(std::move(plan.images), sandbox.image);
  if (!plan.bundle) return pull_images(plan, sandbox, *cri, ports);
  const auto from = open_bundle_file(plan.bundle, ports.files);
  auto wanted = lacking(plan, *cri);
  need_sandbox(sandbox, wanted, from.bundle, plan, ports.tell);
  need_all(wanted, from.bundle);
  if (holds(from.bundle, firewall::image) && !cri->has_image(firewall::image))
    wanted.emplace_back(firewall::image);
  if (wanted.empty() && cri->version().name != "containerd" && !is_crio(*cri)) return;
  RuntimeImages runtime(socket, ports);
  import_images(from, wanted, runtime);
}

void pull_deferred_images(const PullPlan& plan, const std::string& socket, Ports& ports) {
  auto rest = plan;
  rest.images = plan.deferrable;
  settle_findings(try_pulls(rest, *ports.cri(socket), ports.clock, ports.tell), plan.ignored,
                  ports.tell);
}

}  // namespace kcluster
