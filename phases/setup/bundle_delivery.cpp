#include "phases/setup/bundle_delivery.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "bundle/oci.h"
#include "kubernetes/systems.h"
#include "machines/executor/action_run.h"
#include "manifest/template.h"
#include "phases/images/bundle.h"
#include "phases/images/receive.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

const ImageTree& bundled_tree(const std::string& name, const MachinesFile& file,
                              const SeenMachine& machine) {
  const auto all = file.opened_bundle->bundle.images_for(architecture_of(machine.facts->system));
  return *std::ranges::find(all, name, &ImageTree::name);
}

bool lists(const Json& answer, const char* pointer, const std::string& text) {
  const auto& list = list_in(answer, pointer);
  return std::find(list.begin(), list.end(), text) != list.end();
}

}  // namespace

Json BundleDelivery::ask_about(const Names& images) const {
  Json request{{"socket", runtime_socket(file_, machine_)}, {"images", Json::array()}};
  for (const auto& name : images)
    request["images"].push_back(image_document(bundled_tree(name, file_, machine_)));
  return remote_.call("lacking-images", request);
}

void BundleDelivery::upload(const std::string& digest, const Path& path) const {
  const auto& [bytes, bundle] = *file_.opened_bundle;
  remote_.upload(blob_bytes(bundle, *bytes, digest), path);
}

BundleDelivery::Names BundleDelivery::due_images(const Names& images) const {
  const auto answer = ask_about(images);
  auto due = images;
  std::erase_if(due, [&](const std::string& name) {
    return !lists(answer, "/lacking", name) && !lists(answer, "/unpinned", name);
  });
  return due;
}

bool BundleDelivery::has_due_images(const Names& images) const {
  const auto due = attempt([&] { return due_images(images); });
  return due && !due->empty();
}

/// One by one, so that the machine needs spare room for only one.
void BundleDelivery::send_images(const Names& images) const {
  const auto& bundle = file_.opened_bundle->bundle;
  if (images.empty())
    throw Error(fmt::format("the bundle is for {}, but the machine is {}",
                            bundle.about.architecture, architecture_of(machine_.facts->system)),
                "create one for all machines: " + file_.command("bundle create"));
  const auto socket = runtime_socket(file_, machine_);
  ImagePins pins;
  for (const auto& name : images) pins[name] = bundle.version_of(name);
  for (const auto& name : images) {
    const auto answer = ask_about({name});
    if (!lists(answer, "/lacking", name)) continue;
    const auto& image = bundled_tree(name, file_, machine_);
    std::set<std::string> sent;
    for (const auto& [blob, refs] : image.blobs)
      if (lists(answer, "/blobs", blob.digest) && sent.insert(blob.digest).second)
        upload(blob.digest, received_blob(blob));
    remote_.call("receive-image", {{"socket", socket}, {"image", image_document(image)}});
  }
  remote_.call("pin-images", {{"socket", socket}, {"pins", pins}});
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
