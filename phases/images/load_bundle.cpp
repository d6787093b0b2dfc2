#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/error.h"
#include "base/platform.h"
#include "bundle/oci.h"
#include "kubernetes/versions.h"
#include "phases/images/bundle.h"

namespace kcluster {
namespace {

constexpr std::chrono::hours kLease{1};
constexpr std::chrono::seconds kShown{60};  // until CRI lists what its store was given
constexpr std::uint64_t kLargestKey = 1 << 20;

using Names = std::vector<std::string>;

bool among(const Names& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::unique_ptr<FileBytes> need_file(const Path& path, const Files& files, const char* remedy) {
  auto bytes = files.open(path);
  if (!bytes) throw Error("there is no file " + path.string(), remedy, Exit::usage);
  return bytes;
}

std::optional<SignatureCheck> key_of(const BundleChoice& choice, const Files& files) {
  if (choice.key.empty()) return std::nullopt;
  const auto bytes = need_file(choice.key, files, "specify the public key of the bundle's signer");
  if (bytes->size() > kLargestKey) throw Error(choice.key + " is too large to be a key");
  std::string pem(bytes->size(), '\0');
  bytes->read(0, pem);
  return SignatureCheck::parse(pem, choice.key);
}

void need_architecture(const Bundle& bundle) {
  if (bundle.about.architecture != architecture)
    throw Error(fmt::format("the bundle is for {}, this node is {}", bundle.about.architecture,
                            architecture),
                "create a bundle on a node like this one");
}

void put_image(const ImageTree& image, const OpenBundle& from, std::set<std::string>& there,
               ImageImport& into) {
  for (const auto& part : image.blobs)
    if (there.insert(part.blob.digest).second)
      into.put(part.blob, blob_bytes(from.bundle, *from.bytes, part.blob.digest), part.refs);
}

void await_shown(const Names& names, const Cri& cri, const Clock& clock) {
  clock.await("the runtime to show the images", kShown, [&]() -> std::optional<std::string> {
    for (const auto& name : names)
      if (!cri.has_image(name)) return name + " is not shown yet";
    return std::nullopt;
  });
}

}  // namespace

OpenBundle open_bundle_file(const BundleChoice& choice, const Files& files,
                            const ArchivePace& pace) {
  const auto key = key_of(choice, files);
  OpenBundle made{need_file(choice.file, files, "specify a bundle"), {}};
  made.bundle = open_bundle(*made.bytes, key ? &*key : nullptr, pace);
  return made;
}

void import_images(const OpenBundle& from, const Names& names, ImageStore& store, const Cri& cri,
                   const Clock& clock, const Tell& sink) {
  need_architecture(from.bundle);
  if (names.empty()) return;
  const auto import = store.begin(clock.now() + kLease);
  std::set<std::string> there;
  std::uint64_t done = 0;
  for (const auto& image : from.bundle.layout.images) {
    if (!among(names, image.name)) continue;
    tell(sink, {Event::Kind::amount, "images", "loading " + image.name, done, names.size()});
    put_image(image, from, there, *import);
    tell(sink, {Event::Kind::amount, "images", "loaded " + image.name, ++done, names.size()});
  }
  for (const auto& image : from.bundle.layout.images)
    if (among(names, image.name)) import->name(image.name, image.target);
  import->keep();
  await_shown(names, cri, clock);
  for (const auto& name : names) tell(sink, {Event::Kind::did, name, "loaded"});
}

void pin_images(const Bundle& bundle, ImageStore& store) {
  const auto& version = bundle.about.kubernetes_version;
  auto pins = store.pins();
  for (const auto& image : bundle.layout.images)
    if (pins[image.name] != version && store.find(image.name))
      store.pin(image.name, pins[image.name] = version);
  const auto current = Version::parse(version);
  std::optional<Version> previous;
  for (const auto& pin : pins)
    if (const auto other = Version::parse(pin.second); other < current)
      previous = std::max(previous, other);
  // The runtime may still make its sandboxes from an old pause image.
  for (const auto& [image, pinned_for] : pins)
    if (const auto other = Version::parse(pinned_for);
        other && other < previous && image.find("/pause:") == std::string::npos)
      store.pin(image, "");
}

Names load_bundle(const OpenBundle& from, ImageStore& store, const Cri& cri, const Clock& clock,
                  const Tell& sink) {
  need_architecture(from.bundle);
  Names due;
  for (const auto& image : from.bundle.layout.images)
    if (store.find(image.name) != image.target || !cri.has_image(image.name))
      due.push_back(image.name);
  import_images(from, due, store, cri, clock, sink);
  pin_images(from.bundle, store);
  return due;
}

}  // namespace kcluster
