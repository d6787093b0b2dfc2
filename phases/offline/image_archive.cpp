#include "phases/offline/image_archive.h"

#include <algorithm>
#include <map>
#include <memory>

#include "archive/unpack.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "bundle/oci.h"
#include "kubernetes/image_name.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

std::string layer_type(std::string_view head) {
  const std::string plain = "application/vnd.oci.image.layer.v1.tar";
  if (head.starts_with("\x1f\x8b")) return plain + "+gzip";
  return head.starts_with("\x28\xb5\x2f\xfd") ? plain + "+zstd" : plain;
}

/// Every file of the archive goes into the cache, under the digest that it really has.
class ImageArchive {
 public:
  ImageArchive(const std::string& path, Files& files, const DownloadCache& cache)
      : files_(files), cache_(cache) {
    const auto bytes = files.open(files.resolved(std::filesystem::absolute(path)));
    if (!bytes) throw Error("there is no such file");
    std::map<std::string, Sha256> sums;
    std::string current;
    const auto begin = [&](const std::string& name, std::string_view head) {
      current = Path(name).lexically_normal();
      return blobs_.try_emplace(current, Blob{layer_type(head), "", 0}).second;
    };
    untar(*bytes, path, begin, [&](std::string_view piece) {
      sums[current].add(piece);
      blobs_[current].size += piece.size();
    });
    for (auto& [name, blob] : blobs_) blob.digest = "sha256:" + hex(sums[name].finish());
    copy(*bytes, path);
  }

  /// Newer archives have both lists, and only the index keeps an image's digest.
  std::map<std::string, Blob> images() const {
    std::map<std::string, Blob> found;
    const auto index = document("index.json"), list = document("manifest.json");
    for (const auto& each : list_in(index, "/manifests"))
      for (const auto* key : {"/annotations/io.containerd.image.name",
                              "/annotations/org.opencontainers.image.ref.name"})
        if (const auto name = string_in(each, key); name.find_first_of("/:") != std::string::npos)
          found.emplace(stored_image_name(name), oci::blob_in(each, name));
    if (!found.empty()) return found;
    for (const auto& each : list_in(list, ""))
      for (const auto& name : list_in(each, "/RepoTags"))
        found.emplace(stored_image_name(string_in(name, "")), add_manifest(each));
    return found;
  }

  bool has(const Blob& blob) const {
    const auto stat = files_.look(cache_.path_of(blob));
    return stat && stat->size == blob.size;
  }

  std::string text(const Blob& blob) const {
    return files_.read(cache_.path_of(blob)).value_or("");
  }

 private:
  void copy(const FileBytes& bytes, const std::string& path) const {
    decltype(files_.create({}, {})) file;
    std::set<std::string> copied;
    const auto begin = [&](const std::string& name, std::string_view) {
      if (file) std::exchange(file, nullptr)->keep();
      const auto& blob = member(name);
      if (copied.insert(blob.digest).second) file = files_.create(cache_.path_of(blob), {});
      return file != nullptr;
    };
    untar(bytes, path, begin, [&](std::string_view piece) { file->append(piece); });
    if (file) file->keep();
  }

  const Blob& member(const std::string& name) const {
    const auto found = blobs_.find(Path(name).lexically_normal());
    if (found == blobs_.end()) throw Error("it lacks " + Json(name).dump());
    return found->second;
  }

  Json document(const std::string& name) const {
    return blobs_.contains(name) && member(name).size <= oci::largest_text
               ? parse_json(text(member(name)))
               : Json();
  }

  Blob add_manifest(const Json& entry) const {
    constexpr const char* kType = "application/vnd.oci.image.manifest.v1+json";
    auto config = member(string_in(entry, "/Config"));
    config.media_type = "application/vnd.oci.image.config.v1+json";
    Json manifest{{"schemaVersion", 2}, {"mediaType", kType}, {"config", oci::to_json(config)}};
    for (const auto& layer : list_in(entry, "/Layers"))
      manifest["layers"].push_back(oci::to_json(member(string_in(layer, ""))));
    const auto bytes = manifest.dump();
    Blob blob{kType, oci::digest_of(bytes), bytes.size()};
    files_.write(cache_.path_of(blob), bytes, {});
    return blob;
  }

  Files& files_;
  const DownloadCache& cache_;
  std::map<std::string, Blob> blobs_;  ///< by the file's name
};

}  // namespace

std::set<std::string> add_image_archive(const std::string& path,
                                        const std::set<std::string>& architectures, Files& files,
                                        const DownloadCache& cache, SiteContents& contents) try {
  const ImageArchive archive(path, files, cache);
  std::set<std::string> names;
  for (const auto& [name, target] : archive.images()) {
    if (!oci::is_image_name(name)) throw Error(Json(name).dump() + " is not the name of an image");
    names.insert(name);
    for (const auto& platform : architectures) {
      auto tree =
          follow_image(name, target, platform, [&](auto& blob) { return archive.text(blob); });
      if (!std::ranges::all_of(tree.blobs, [&](auto& part) { return archive.has(part.blob); }))
        throw Error("it lacks layers of " + name);
      auto& images = contents.images[platform];
      std::erase_if(images, [&](const ImageTree& each) { return each.name == tree.name; });
      images.push_back(std::move(tree));
    }
  }
  if (names.empty()) throw Error("it has no image with a name");
  return names;
} catch (const Interrupted&) {
  throw;
} catch (const Error& error) {
  throw Error(
      "cannot take images from " + path + ": " + error.what(),
      "name an uncompressed file of `docker save NAME:TAG` or `ctr images export`, with the "
      "images for the machines' architecture",
      Exit::usage);
}

}  // namespace kcluster
