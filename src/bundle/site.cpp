#include "bundle/site.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "bundle/bundle.h"
#include "bundle/layout_names.h"
#include "bundle/oci.h"

namespace kcluster {
namespace {

// Images can share their manifests and layers, so the number of files does not bound these.
constexpr std::size_t kMostSiteImages = 10'000, kMostLayersInAll = 500'000;
constexpr std::uint64_t kMostManifestBytes = 256 << 20, kLargestDownload = 256 << 20;

void require_within_limit(bool is_within, const std::string& what) {
  if (!is_within) throw Error("the bundle has " + what, "create a smaller one");
}

Error damaged_site(const std::string& what) {
  return Error("the bundle is damaged: " + what, archive::bundle.remedy);
}

Json blob_with(const Blob& blob, const Json& fields) {
  auto made = oci::to_json(blob);
  made.update(fields);
  return made;
}

/// An image has one name for all its platforms.
std::vector<ImageTree> once_by_name(const SiteContents& contents) {
  std::vector<ImageTree> trees;
  std::set<std::string> seen;
  for (const auto& [platform, images] : contents.images)
    for (const auto& image : images)
      if (seen.insert(image.name).second) trees.push_back(image);
  return trees;
}

class SiteReader {
 public:
  SiteReader(const std::map<std::string, tar::Entry>& blobs, const FileBytes& bytes)
      : blobs_(blobs), bytes_(bytes) {}

  SiteContents read(const Json& manifest) && {
    contents_.upgrades_from = string_in(manifest, "/upgradesFrom");
    if (manifest.contains("extraImages")) contents_.extra_images.emplace();
    for (const auto& each : list_in(manifest, "/extraImages"))
      contents_.extra_images->push_back(string_in(each, ""));
    require_within_limit(list_in(manifest, "/images").size() <= kMostSiteImages,
                         fmt::format("more than {} images", kMostSiteImages));
    for (const auto& each : list_in(manifest, "/images")) add_image(each);
    for (const auto& each : list_in(manifest, "/systems")) add_system(each);
    for (const auto& each : list_in(manifest, "/downloads"))
      contents_.downloads[string_in(each, "/key")] = {string_in(each, "/name"),
                                                      oci::blob_in(each, "a download")};
    for (const auto& [key, download] : contents_.downloads)
      require_within_limit(download.file.size <= kLargestDownload,
                           "a manifest or chart of more than " + size_limit_text(kLargestDownload));
    const auto needed = contents_.blobs();
    for (const auto& blob : needed) entry_of(blob);
    if (needed.size() != blobs_.size()) throw damaged_site("it has files that nothing needs");
    return std::move(contents_);
  }

 private:
  const tar::Entry& entry_of(const Blob& blob) const {
    const auto found = blobs_.find(blob.digest);
    if (found == blobs_.end() || found->second.size != blob.size)
      throw damaged_site(blob.digest + " is missing");
    return found->second;
  }

  void add_image(const Json& row) {
    const auto name = string_in(row, "/name"), platform = string_in(row, "/architecture");
    if (!oci::is_image_name(name)) throw damaged_site("it has an image without a valid name");
    const auto text_of = [this](const Blob& blob) {
      require_within_limit(
          (manifest_bytes_ += blob.size) <= kMostManifestBytes,
          "images whose manifests add up to more than " + size_limit_text(kMostManifestBytes));
      std::string text(blob.size, '\0');
      bytes_.read(entry_of(blob).offset, text);
      return text;
    };
    // Earlier releases bundled an index's first manifest of the architecture, whatever its variant.
    const auto is_here = [this](const Blob& blob) { return blobs_.contains(blob.digest); };
    contents_.images[platform].push_back(
        follow_image(name, oci::blob_in(row, name), platform, text_of, is_here));
    require_within_limit(
        (layers_ += contents_.images[platform].back().blobs.size()) <= kMostLayersInAll,
        fmt::format("images with more than {} layers and manifests in all", kMostLayersInAll));
    if (const auto version = string_in(row, "/kubernetesVersion"); !version.empty())
      contents_.versions[name] = version;
  }

  void add_system(const Json& row) {
    auto& system = contents_.systems[string_in(row, "/name")];
    system.index = oci::blob_in(row, "a list of packages");
    for (const auto& each : list_in(row, "/packages"))
      system.packages.push_back(
          {string_in(each, "/name"), string_in(each, "/version"), oci::blob_in(each, "a package")});
  }

  const std::map<std::string, tar::Entry>& blobs_;
  const FileBytes& bytes_;
  SiteContents contents_;
  std::uint64_t layers_ = 0, manifest_bytes_ = 0;
};

}  // namespace

std::vector<Blob> SiteContents::blobs() const {
  std::vector<Blob> all;
  std::set<std::pair<std::string, std::uint64_t>> seen;
  const auto add = [&](const Blob& blob) {
    if (seen.emplace(blob.digest, blob.size).second) all.push_back(blob);
  };
  for (const auto& [platform, trees] : images)
    for (const auto& image : trees)
      for (const auto& part : image.blobs) add(part.blob);
  for (const auto& [name, system] : systems) {
    add(system.index);
    for (const auto& package : system.packages) add(package.file);
  }
  for (const auto& [key, download] : downloads) add(download.file);
  return all;
}

std::string download_key(std::string_view source) { return hex(sha256(source)); }

Json site_manifest(const SiteContents& contents) {
  Json images = Json::array(), systems = Json::array(), downloads = Json::array();
  for (const auto& [platform, trees] : contents.images)
    for (const auto& image : trees) {
      images.push_back(blob_with(image.target, {{"name", image.name}, {"architecture", platform}}));
      if (contents.versions.contains(image.name))
        images.back()["kubernetesVersion"] = contents.versions.at(image.name);
    }
  for (const auto& [name, system] : contents.systems) {
    Json packages = Json::array();
    for (const auto& each : system.packages)
      packages.push_back(blob_with(each.file, {{"name", each.name}, {"version", each.version}}));
    systems.push_back(blob_with(system.index, {{"name", name}, {"packages", packages}}));
  }
  for (const auto& [key, each] : contents.downloads)
    downloads.push_back(blob_with(each.file, {{"name", each.name}, {"key", key}}));
  return {{"upgradesFrom", contents.upgrades_from},
          {"extraImages", contents.extra_images.value_or(std::vector<std::string>())},
          {"images", images},
          {"systems", systems},
          {"downloads", downloads}};
}

void write_site(const SiteContents& contents, const CopyBlob& copy,
                const std::function<void(const Blob&)>& damaged, ArchiveWriter& writer) {
  writer.add(layout_names::version_name, 0644, layout_names::version_text);
  writer.add(layout_names::index_name, 0644, layout_index(once_by_name(contents)));
  for (const auto& blob : contents.blobs()) {
    writer.begin(layout_names::path_of(blob.digest), 0644, blob.size);
    copy(blob, [&](std::string_view bytes) { writer.append(bytes); });
    if (writer.end() != oci::hex_part(blob.digest)) damaged(blob);
  }
}

std::map<std::string, tar::Entry> site_blobs(const ArchiveSeen& seen) {
  std::map<std::string, tar::Entry> blobs;
  const auto& said = list_in(seen.manifest, "/files");
  for (std::size_t i = 0; i < seen.files.size(); ++i) {
    const auto& name = seen.files[i].name;
    const auto digest = "sha256:" + string_in(said.at(i), "/sha256");
    if (name == layout_names::path_of(digest))
      blobs[digest] = seen.files[i];
    else if (name != layout_names::version_name && name != layout_names::index_name &&
             !name.starts_with(bundle_names::program))
      throw damaged_site(name + " does not belong into it");
  }
  return blobs;
}

SiteContents read_site_contents(const ArchiveSeen& seen,
                                const std::map<std::string, tar::Entry>& blobs,
                                const FileBytes& bytes) {
  return SiteReader(blobs, bytes).read(seen.manifest);
}

}  // namespace kcluster
