#include "phases/backup/copy/crio_store.h"

#include <algorithm>
#include <map>

#include "base/error.h"
#include "base/json_in.h"
#include "kubernetes/image_name.h"

namespace kcluster {
namespace {

/// `record` is an entry of images.json. It has the digests of the image's manifest and of its
/// index.
bool is_record_of(const Json& record, const std::string& image) {
  const auto name = stored_image_name(image);
  if (std::ranges::count(list_in(record, "/names"), Json(name)) > 0) return true;
  const auto at = name.find('@');
  if (at == std::string::npos) return false;
  const auto digest = name.substr(at + 1);
  return string_in(record, "/digest") == digest ||
         value_in(record, "/big-data-digests").contains("manifest-" + digest);
}

/// The highest layer that has an entry at that absolute path decides, even if it is a deletion.
std::optional<Path> file_in_layers(const Path& path, const std::vector<Path>& layers,
                                   const Files& files, int links = 0) {
  constexpr int kMostLinks = 8;
  for (const auto& layer : layers) {
    const auto entry = files.resolved(layer) / path.relative_path();
    if (files.resolved(entry.parent_path()) != entry.parent_path()) continue;
    const auto stat = files.look(entry);
    if (!stat) continue;
    if (stat->kind == Stat::Kind::file) return entry;
    const auto target = files.link_target(entry);
    if (!target || links == kMostLinks) return std::nullopt;
    return file_in_layers((path.parent_path() / *target).lexically_normal(), layers, files,
                          links + 1);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::vector<Path>> crio_image_layers(const std::string& image, const Path& image_root,
                                                   const Files& files) {
  if (image_root.filename() != "overlay-images")
    throw Error(
        "kcluster can read CRI-O's images only with the storage driver overlay, and not in " +
        image_root.string());
  const auto store = image_root.parent_path();
  const auto images = parse_json(files.read(image_root / "images.json").value_or("[]"));
  const auto& records = list_in(images, "");
  const auto record =
      std::ranges::find_if(records, [&](const Json& each) { return is_record_of(each, image); });
  if (record == records.end()) return std::nullopt;

  const auto all = parse_json(files.read(store / "overlay-layers/layers.json").value_or("[]"));
  std::map<std::string, std::string> parents;
  for (const auto& layer : list_in(all, ""))
    parents[string_in(layer, "/id")] = string_in(layer, "/parent");
  std::vector<Path> layers;
  for (auto id = string_in(*record, "/layer"); !id.empty();) {
    const auto layer = parents.extract(id);
    if (!layer) throw Error(store.string() + " lacks the layer " + id + " of " + image);
    layers.push_back(store / "overlay" / id / "diff");
    id = layer.mapped();
  }
  return layers;
}

std::optional<Path> program_in_layers(const std::string& program, const std::vector<Path>& layers,
                                      const Files& files) {
  for (const Path directory :
       {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"})
    if (auto found = file_in_layers(directory / program, layers, files)) return found;
  return std::nullopt;
}

}  // namespace kcluster
