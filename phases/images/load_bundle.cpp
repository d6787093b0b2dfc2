#include <fmt/format.h>

#include <algorithm>

#include "archive/pinned_bytes.h"
#include "base/error.h"
#include "base/platform.h"
#include "phases/images/bundle.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLargestKey = 1 << 20;

using Names = std::vector<std::string>;

std::unique_ptr<FileBytes> need_file(const Path& path, const Files& files, const char* remedy) {
  auto bytes = files.open(path);
  if (!bytes) throw Error("there is no file " + path.string(), remedy, Exit::usage);
  return bytes;
}

void need_architecture(const Bundle& bundle) {
  if (bundle.about.architecture != architecture)
    throw Error(fmt::format("the bundle is for {}, this node is {}", bundle.about.architecture,
                            architecture),
                "create a bundle on a node like this one");
}

}  // namespace

SignatureCheck read_bundle_key(const std::string& path, const Files& files) {
  const auto bytes = need_file(path, files, "specify the public key of the bundle's signer");
  if (bytes->size() > kLargestKey) throw Error(path + " is larger than 1 MiB, so it is not a key");
  std::string pem(bytes->size(), '\0');
  bytes->read(0, pem);
  return SignatureCheck::parse(pem, path);
}

OpenBundle open_bundle_file(const BundleChoice& choice, const Files& files,
                            const ArchivePace& pace) {
  const auto key =
      choice.key.empty() ? std::nullopt : std::optional(read_bundle_key(choice.key, files));
  auto file = need_file(choice.file, files, "specify a bundle");
  OpenBundle made{std::make_unique<PinnedBytes>(std::move(file), choice.file), {}};
  made.bundle = open_bundle(*made.bytes, key ? &*key : nullptr, pace);
  made.bundle.prefer(architecture);
  return made;
}

void import_images(const OpenBundle& from, const Names& names, RuntimeImages& runtime) {
  const auto& bundle = from.bundle;
  need_architecture(bundle);
  std::vector<ImageTree> due;
  ImagePins pins;
  for (const auto& image : bundle.layout.images) {
    const bool is_due = std::ranges::count(names, image.name) > 0;
    if (is_due) due.push_back(image);
    if (is_due || runtime.has_name(image.name)) pins[image.name] = bundle.version_of(image.name);
  }
  runtime.load(due, [&](const Blob& blob) {
    return std::make_unique<SectionBytes>(blob_bytes(bundle, *from.bytes, blob.digest));
  });
  runtime.pin(pins);
}

Names load_bundle(const OpenBundle& from, RuntimeImages& runtime) {
  Names due;
  for (const auto& image : from.bundle.layout.images)
    if (!runtime.has(image)) due.push_back(image.name);
  import_images(from, due, runtime);
  return due;
}

}  // namespace kcluster
