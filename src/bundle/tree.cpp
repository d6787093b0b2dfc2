#include "bundle/tree.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "bundle/oci.h"

namespace kcluster {
namespace {

std::string checked_text(const Blob& blob, const std::string& where, const ReadText& read) {
  if (blob.size > oci::largest_text)
    throw Error(fmt::format("{}: {} is larger than {} MiB", where, blob.digest,
                            oci::largest_text >> 20));
  auto text = read(blob);
  if (text.size() != blob.size || oci::digest_of(text) != blob.digest)
    throw Error(fmt::format("{}: {} does not match its digest", where, blob.digest));
  return text;
}

}  // namespace

ImageTree follow_image(const std::string& name, const Blob& target, const std::string& architecture,
                       const ReadText& read, const std::function<bool(const Blob&)>& is_available) {
  const auto text_of = [&](const Blob& blob) { return checked_text(blob, name, read); };
  const bool indexed = oci::is_index(target.media_type);
  const auto choices =
      indexed ? oci::manifests_for(text_of(target), architecture, name) : std::vector{target};
  const auto best = is_available ? std::ranges::find_if(choices, is_available) : choices.end();
  const Blob top = best == choices.end() ? choices.front() : *best;
  if (!oci::is_manifest(top.media_type))
    throw Error(fmt::format("{} is not an image: it is \"{}\"", name, top.media_type));
  const auto manifest = oci::parse_manifest(text_of(top), name);
  const auto config = text_of(manifest.config);
  oci::parse_object(config, name);
  const auto fits = attempt([&] { oci::need_platform(config, architecture, name); });
  if (!fits && !indexed) throw Error(fits.why);

  ImageTree tree{name, target, {}, fits.why};
  BlobRefs refs{{"config", manifest.config.digest}};
  for (const auto& layer : manifest.layers) {
    refs[fmt::format("l.{}", tree.blobs.size())] = layer.digest;
    tree.blobs.push_back({layer, {}});
  }
  tree.blobs.push_back({manifest.config, {}});
  tree.blobs.push_back({top, std::move(refs)});
  if (indexed) tree.blobs.push_back({target, {{"m.0", top.digest}}});
  return tree;
}

}  // namespace kcluster
