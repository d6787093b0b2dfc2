#include "phases/setup/bundle_delivery.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/text.h"
#include "bundle/oci.h"
#include "kubernetes/systems.h"
#include "machines/executor/action_run.h"
#include "manifest/template.h"
#include "phases/images/bundle.h"
#include "phases/setup/agent_calls.h"
#include "plan/machines/differences.h"
#include "plan/machines/needed_images.h"

namespace kcluster {
namespace {

const ImageTree& bundled_tree(const std::string& name, const MachinesFile& file,
                              const SeenMachine& machine) {
  const auto all = file.opened_bundle->bundle.images_for(architecture_of(machine.facts->system));
  return *std::ranges::find(all, name, &ImageTree::name);
}

}  // namespace

ImageReport BundleDelivery::ask_about(const Names& images, bool with_own) const {
  ImageQuery query{runtime_socket(file_, machine_), {}, with_own};
  for (const auto& name : images) query.images.push_back(bundled_tree(name, file_, machine_));
  return remote_.call(agent::lacking_images, query);
}

void BundleDelivery::upload(const std::string& digest, const Path& path) const {
  const auto& [bytes, bundle] = *file_.opened_bundle;
  remote_.upload(blob_bytes(bundle, *bytes, digest), path);
}

MachineImages BundleDelivery::look_at_images() const {
  Names bundled;
  for (const auto& each : file_.bundled_images)
    if (each.architecture == architecture_of(machine_.facts->system)) bundled.push_back(each.name);
  return ask_about(bundled, true).images;
}

/// One by one, so that the machine needs spare room for only one.
void BundleDelivery::send_images(const LoadBundle& load, const Survey& survey) const {
  const auto& images = load.images;
  const auto& bundle = file_.opened_bundle->bundle;
  if (images.empty())
    throw Error(fmt::format("the bundle is for {}, but the machine is {}",
                            bundle.about.architecture, architecture_of(machine_.facts->system)),
                "create one for all machines: " + bundle_command(file_));
  const auto socket = runtime_socket(file_, machine_);
  for (const auto& name : images) {
    auto [seen, blobs] = ask_about({name});
    if (!seen.lacking.contains(name) ||
        (seen.differing.contains(name) && !load.replaced.contains(name)))
      continue;
    const auto& image = bundled_tree(name, file_, machine_);
    for (const auto& [blob, refs] : image.blobs)
      if (blobs.erase(blob.digest) > 0) upload(blob.digest, received_blob(blob));
    remote_.call(agent::receive_image, {socket, image});
  }
  auto seen = look_at_images();
  PinRequest request{socket};
  for (const auto& name : images) request.pins[name] = bundle.version_of(name);
  for (const auto& name : due_images(load, seen)) request.pins[name] = bundle.version_of(name);
  if (survey.pod_images) {
    seen.own.merge(seen.saved);
    seen.own.merge(needed_images(machine_, survey));
    request.needed = seen.own;
  }
  remote_.call(agent::pin_images, request);
}

bool BundleDelivery::has_packages() const {
  return file_.is_offline() &&
         file_.opened_bundle->bundle.site.value().systems.contains(machine_.facts->system);
}

BundleDelivery::Needed BundleDelivery::ask_apt(const Names& requests, const Path& directory) const {
  const auto& system = file_.opened_bundle->bundle.site.value().systems.at(machine_.facts->system);
  upload(system.index.digest, directory / "Packages");
  remote_.use_packages(directory);
  Names command{"bash", "./input", "needed"};
  command.insert(command.end(), requests.begin(), requests.end());
  const auto ending =
      remote_.run_program(command, std::string(find_template("setup-common.sh").text) +
                                       std::string(find_template("bundle-packages.sh").text));
  require_success(ending);
  const auto lines = split(ending.out, '\n');
  constexpr std::string_view kBroken = "broken ";
  for (const auto& line : lines)
    if (line.starts_with(kBroken))
      throw Error(
          "apt can install nothing there, because packages that it already has are broken: " +
              std::string(trim(std::string_view(line).substr(kBroken.size()))),
          "a new bundle would not help; run `dpkg --configure -a` there, and remove what "
          "that cannot configure with `dpkg --remove NAME`",
          Exit::preflight);
  Needed needed;
  for (const auto& package : system.packages)
    if (std::ranges::count(lines, "file " + oci::hex_part(package.file.digest)) > 0)
      needed.digests.push_back(package.file.digest);
  for (const auto& request : requests)
    for (const auto& line : lines)
      if (const auto start = "missing " + request + " "; line.starts_with(start))
        needed.missing[request] = trim(std::string_view(line).substr(start.size()));
  return needed;
}

std::map<std::string, std::string> BundleDelivery::missing_packages(const Names& requests) const {
  return ask_apt(requests, remote_.spool()).missing;
}

BundleDelivery::Names BundleDelivery::send_packages(const Names& requests) const {
  if (!file_.is_offline()) return {};
  const auto directory = Path(kAgentCache) / "packages";
  if (!has_packages()) return remote_.use_packages(directory), Names();
  Names paths;
  const auto needed = ask_apt(requests, directory);
  const auto present = remote_.list(directory);
  for (const auto& digest : needed.digests) {
    const auto name = oci::hex_part(digest) + ".deb";
    paths.push_back(directory / name);
    if (std::ranges::count(present, name) == 0) upload(digest, paths.back());
  }
  return paths;
}

std::vector<std::string> send_bundled_packages(const std::vector<std::string>& requests,
                                               ActionRun& run) {
  return BundleDelivery(run.file, run.machine(), run.remote()).send_packages(requests);
}

}  // namespace kcluster
