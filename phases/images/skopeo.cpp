#include "phases/images/skopeo.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/text.h"
#include "bundle/oci.h"
#include "host/scratch_folder.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

constexpr const char* kCrioDropIns = "/etc/crio/crio.conf.d";
/// A later file replaces the whole list, so the user's own wins.
constexpr const char* kCrioPinsFile = "05-kcluster-pinned-images.conf";

/// In skopeo's transport "dir", which keeps every kind of manifest with its digest.
std::string name_in_directory(const Blob& blob, const ImageTree& image) {
  if (blob.digest == image.target.digest) return "manifest.json";
  return oci::hex_part(blob.digest) + (oci::is_manifest(blob.media_type) ? ".manifest.json" : "");
}

void warn_of_other_pins(const Ports& ports) {
  for (const auto& name : ports.files.list(kCrioDropIns).value_or(std::vector<std::string>{}))
    for (const auto& line : split(ports.files.read(Path(kCrioDropIns) / name).value_or(""), '\n'))
      if (name > kCrioPinsFile && trim(line).starts_with("pinned_images"))
        tell(ports.tell, {Event::Kind::warning, "images",
                          fmt::format("{0}/{1} sets pinned_images, so the kubelet may delete the "
                                      "bundle's images; add those of {0}/{2} to it",
                                      kCrioDropIns, name, kCrioPinsFile)});
}

}  // namespace

bool is_crio(const Cri& cri) { return cri.version().name == "cri-o"; }

bool has_skopeo(const Files& files) {
  return files.look("/usr/bin/skopeo") || files.look("/usr/local/bin/skopeo");
}

void refuse_to_save(const Cri& cri) {
  if (is_crio(cri))
    throw Error("CRI-O does not export images, so kcluster cannot create a bundle from them",
                "download them instead, for a Machines file: kcluster bundle create --file FILE");
}

void copy_into_crio(const ImageTree& image, const OpenBlob& open, Ports& ports) {
  if (!has_skopeo(ports.files))
    throw Error("CRI-O can only get a bundle's images through skopeo, which is not installed",
                "install the package skopeo");
  const ScratchFolder directory(ports.files, Path(paths::agent_cache) / "skopeo");
  ports.files.write(directory.path() / "version", "Directory Transport Version: 1.1\n", {});
  for (const auto& part : image.blobs) {
    const auto file =
        ports.files.create(directory.path() / name_in_directory(part.blob, image), {});
    read_pieces(*open(part.blob), 0, part.blob.size,
                [&](std::string_view piece) { file->append(piece); });
    file->keep();
  }
  const auto copied =
      ports.system.run({"skopeo", "copy", "--quiet", "dir:" + directory.path().string(),
                        "containers-storage:" + image.name});
  if (copied.exit != 0)
    throw Error(
        fmt::format("skopeo could not copy {} into CRI-O: {}", image.name, trim(copied.err)),
        "check the free space, and storage.conf and policy.json in /etc/containers");
}

ImagePins crio_pins(const Files& files) {
  ImagePins pins;
  const auto text = files.read(Path(kCrioDropIns) / kCrioPinsFile).value_or("");
  for (const auto& line : split(text, '\n'))
    if (const auto parts = split(line, '"'); parts.size() == 3)
      pins[parts[1]] = parts[2].substr(parts[2].rfind(' ') + 1);
  return pins;
}

void set_crio_pins(const ImagePins& pins, Ports& ports) {
  std::string text =
      "# Written by kcluster for a bundle's images.\n[crio.image]\npinned_images = [\n";
  for (const auto& [image, version] : pins) text += fmt::format("  \"{}\", # {}\n", image, version);
  if (!ports.files.write(Path(kCrioDropIns) / kCrioPinsFile, text + "]\n", {0644})) return;
  warn_of_other_pins(ports);
  if (ports.system.run({"systemctl", "reload", "crio.service"}).exit != 0)
    tell(ports.tell, {Event::Kind::warning, "images",
                      "CRI-O did not reload, so it pins the bundle's images from its next start"});
}

}  // namespace kcluster
