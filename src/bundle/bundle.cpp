#include "bundle/bundle.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "bundle/oci.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestWord = 100;

using bundle_names::images;
using bundle_names::program;

Error damaged(const std::string& what) { return Error(what, archive::bundle.remedy); }

Signed check_signature(const ArchiveSeen& seen, const SignatureCheck* key) {
  if (!key) return seen.signature ? Signed::unchecked : Signed::no;
  if (!seen.signature)
    throw Error("the bundle is not signed",
                "create one with --sign-key, or leave out the key to skip the check");
  if (!key->fits(*seen.signature, seen.manifest_text))
    throw Error("the bundle was not signed with this key",
                "get the bundle from the key's owner, or the key of the bundle's creator");
  return Signed::yes;
}

/// A short word that may be shown.
std::string word_in(const Json& manifest, const std::string& pointer) {
  const auto word = string_in(manifest, pointer);
  const auto shown = [](char c) { return c >= ' ' && c <= '~'; };
  if (word.empty() || word.size() > kLongestWord || !std::all_of(word.begin(), word.end(), shown))
    throw damaged("the bundle's manifest has no valid " + pointer.substr(1));
  return word;
}

BundleAbout about(const Json& manifest) {
  return {word_in(manifest, "/created"), word_in(manifest, "/createdBy"),
          word_in(manifest, "/kubernetesVersion"), word_in(manifest, "/architecture")};
}

Json images_json(std::span<const ImageTree> trees) {
  Json list = Json::array();
  for (const auto& image : trees) {
    auto row = oci::to_json(image.target);
    row["name"] = image.name;
    list.push_back(std::move(row));
  }
  return list;
}

const tar::Entry& need_files(const ArchiveSeen& seen) {
  const auto& files = seen.files;
  if (files.size() != 2 || files[0].name != program || files[1].name != images)
    throw damaged("the bundle lacks required files or has others");
  return files[1];
}

/// The second half of the way: the images' archive is read once more, blob by blob.
ArchivePace behind(const ArchivePace& pace, std::uint64_t done) {
  if (!pace) return {};
  return [&pace, done](std::uint64_t more, std::uint64_t) { pace(done + more, 2 * done); };
}

void read_site(const ArchiveSeen& seen, const FileBytes& bytes, const ArchivePace& pace,
               Bundle& bundle) {
  check_archive(seen, bytes, archive::site_bundle, pace);
  bundle.layout.blobs = site_blobs(seen);
  bundle.site = read_site_contents(seen, bundle.layout.blobs, bytes);
  bundle.prefer(bundle.about.architecture);
}

}  // namespace

std::span<const ImageTree> Bundle::images_for(const std::string& wanted) const {
  if (site && site->images.contains(wanted)) return site->images.at(wanted);
  return wanted == about.architecture ? layout.images : std::span<const ImageTree>();
}

void Bundle::prefer(const std::string& wanted) {
  if (!site || !site->images.contains(wanted)) return;
  about.architecture = wanted;
  layout.images = site->images.at(wanted);
}

const std::string& Bundle::version_of(const std::string& image) const {
  return site && site->versions.contains(image) ? site->versions.at(image)
                                                : about.kubernetes_version;
}

Json bundle_manifest(const BundleAbout& about, std::span<const ImageTree> trees) {
  return {{"created", about.created},
          {"createdBy", about.created_by},
          {"kubernetesVersion", about.kubernetes_version},
          {"architecture", about.architecture},
          {"images", images_json(trees)}};
}

/// A damaged bundle may be replaced too. A tar begins with the name of its first file.
OutputKind bundle_output() {
  const auto recognizes = [](const FileBytes& bytes) {
    const auto head = first_bytes(bytes, tar::block);
    const auto name = head.substr(0, head.find('\0'));
    return is_archive(bytes) &&
           (name == program || name == "kcluster-amd64" || name == "kcluster-arm64");
  };
  return {"a bundle", recognizes, {0644}};
}

Bundle open_bundle(const FileBytes& bytes, const SignatureCheck* key, const ArchivePace& pace) {
  const auto seen = open_archive(bytes, archive::site_bundle);
  Bundle made;
  made.is_signed = check_signature(seen, key);
  made.size = bytes.size();
  made.about = about(seen.manifest);
  if (seen.manifest.at("version") != archive::bundle.version)
    return read_site(seen, bytes, pace, made), made;
  const auto& section = need_files(seen);
  made.images_at = section.offset;
  const ArchivePace first = [&](std::uint64_t done, std::uint64_t all) {
    if (pace) pace(done, 2 * all);
  };
  check_archive(seen, bytes, archive::bundle, first);
  const SectionBytes inner(bytes, section.offset, section.size);
  made.layout = read_layout(inner, made.about.architecture, behind(pace, bytes.size()));
  if (images_json(made.layout.images) != list_in(seen.manifest, "/images"))
    throw damaged("the bundle's manifest does not match its images");
  return made;
}

SectionBytes blob_bytes(const Bundle& bundle, const FileBytes& bytes, const std::string& digest) {
  const auto& entry = bundle.layout.blobs.at(digest);
  return {bytes, bundle.images_at + entry.offset, entry.size};
}

}  // namespace kcluster
