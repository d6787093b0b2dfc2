#include "phases/images/runtime_images.h"

#include <algorithm>
#include <array>
#include <set>

#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "phases/images/skopeo.h"

namespace kcluster {
namespace {

constexpr std::chrono::hours kImportLease{1};
constexpr std::chrono::seconds kUntilShown{60};  // until CRI lists what its store was given

bool is_of_kubernetes(const std::string& image) {
  const auto name = Path(image_repository(image)).filename().string();
  return std::ranges::count(std::array{"kube-apiserver", "kube-controller-manager",
                                       "kube-scheduler", "kube-proxy", "etcd", "coredns"},
                            name) > 0;
}

ImagePins with_pins(ImagePins pins, const ImagePins& added,
                    const std::optional<std::set<std::string>>& needed) {
  std::set<std::optional<Version>> versions;
  for (const auto& [image, version] : added) versions.insert(Version::parse(pins[image] = version));
  std::optional<Version> previous;
  for (const auto& pin : pins)
    if (const auto other = Version::parse(pin.second); other < *versions.rbegin())
      previous = std::max(previous, other);
  // The runtime may still make its sandboxes from an old pause image.
  std::erase_if(pins, [&, oldest = std::min(previous, *versions.begin())](const auto& pin) {
    const auto& image = pin.first;
    if (is_pause_image(image) || added.contains(image) || (needed && needed->contains(image)))
      return false;
    const auto version = Version::parse(pin.second);
    return version && (version < oldest || (needed && !is_of_kubernetes(image)));
  });
  return pins;
}

}  // namespace

RuntimeImages::RuntimeImages(const std::string& socket, Ports& ports)
    : ports_(ports),
      cri_(ports.cri(socket)),
      store_(is_crio(*cri_) ? nullptr : ports.images(socket)) {}

bool RuntimeImages::has(const ImageTree& image) const {
  return (!store_ || store_->find(image.name) == image.target) && cri_->has_image(image.name);
}

bool RuntimeImages::differs(const ImageTree& image) const {
  const auto found = store_ ? store_->find(image.name) : std::nullopt;
  return found && found->digest != image.target.digest && cri_->has_image(image.name);
}

bool RuntimeImages::has_blob(const Blob& blob) const {
  return store_ && store_->size(blob.digest) == blob.size;
}

void RuntimeImages::load(std::span<const ImageTree> images, const OpenBlob& open) {
  if (images.empty()) return;
  if (store_)
    import(images, open);
  else
    for (const auto& image : images) copy_into_crio(image, open, ports_);
  for (const auto& image : images) tell(ports_.tell, {Event::Kind::did, image.name, "loaded"});
}

void RuntimeImages::import(std::span<const ImageTree> images, const OpenBlob& open) {
  const auto import = store_->begin(ports_.clock.now() + kImportLease);
  std::set<std::string> there;
  for (std::uint64_t done = 0; const auto& image : images) {
    tell(ports_.tell,
         {Event::Kind::amount, "images", "loading " + image.name, done, images.size()});
    for (const auto& part : image.blobs)
      if (there.insert(part.blob.digest).second)
        import->put(part.blob, *open(part.blob), part.refs);
    tell(ports_.tell,
         {Event::Kind::amount, "images", "loaded " + image.name, ++done, images.size()});
  }
  for (const auto& image : images) import->name(image.name, image.target);
  import->keep();
  const auto missing = [&]() -> std::optional<std::string> {
    for (const auto& image : images)
      if (!cri_->has_image(image.name)) return image.name + " is not shown yet";
    return std::nullopt;
  };
  ports_.clock.await("the runtime to show the images", kUntilShown, missing);
}

ImagePins RuntimeImages::pins() const { return store_ ? store_->pins() : crio_pins(ports_.files); }

void RuntimeImages::pin(const ImagePins& added,
                        const std::optional<std::set<std::string>>& needed) {
  if (added.empty()) return;
  auto before = pins();
  const auto after = with_pins(before, added, needed);
  if (!store_) return set_crio_pins(after, ports_);
  for (const auto& [image, version] : before)
    if (!after.contains(image)) store_->pin(image, "");
  for (const auto& [image, version] : after)
    if (before[image] != version && store_->find(image)) store_->pin(image, version);
}

}  // namespace kcluster
