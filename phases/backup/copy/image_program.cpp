#include "phases/backup/copy/image_program.h"

#include <fmt/format.h>

#include <optional>

#include "archive/unpack.h"
#include "base/error.h"
#include "base/platform.h"
#include "bundle/oci.h"
#include "bundle/tree.h"
#include "kubernetes/image_name.h"
#include "phases/backup/copy/crio_store.h"

namespace kcluster {
namespace {

constexpr Mode kExecutable{0755};

void write_executable(const FileBytes& bytes, const Path& target, Files& files) {
  const auto copy = files.create(target, kExecutable);
  read_pieces(bytes, 0, bytes.size(), [&](std::string_view piece) { copy->append(piece); });
  copy->keep();
}

Error missing_image(const std::string& image) {
  return Error("this node lacks " + image, "kcluster config images pull --image " + image);
}

/// `image` may be empty, for any.
bool copy_from_container(const std::string& image, const std::string& program, const Path& target,
                         const Cri& runtime, Files& files) {
  for (const auto& each : runtime.containers()) {
    if (each.name != program || each.pod_namespace != "kube-system" ||
        each.state != Container::State::running ||
        (!image.empty() && each.asked_image != image && each.image != image))
      continue;
    const auto process = runtime.process(each.id);
    const auto bytes = process ? files.open(fmt::format("/proc/{}/exe", *process)) : nullptr;
    if (!bytes) continue;
    write_executable(*bytes, target, files);
    return true;
  }
  return false;
}

/// The files in between are never kept, so they disappear.
bool copy_from_layer(const Blob& layer, const std::string& program, const Path& target,
                     const ImageStore& store, Files& files) {
  auto tar = files.create(target.string() + ".layer", {});
  store.read(layer.digest, [&](std::string_view piece) { tar->append(piece); });
  if (layer.media_type.ends_with("gzip")) {
    auto plain = files.create(target.string() + ".tar", {});
    gunzip(*tar, layer.digest, [&](std::string_view piece) { plain->append(piece); });
    tar = std::move(plain);
  }
  const auto copy = files.create(target, kExecutable);
  const auto is_it = [&](const std::string& name, std::string_view head) {
    return copy->size() == 0 && Path(name).filename() == program && head.starts_with("\177ELF");
  };
  untar(*tar, layer.digest, is_it, [&](std::string_view piece) { copy->append(piece); });
  if (copy->size() == 0) return false;
  copy->keep();
  return true;
}

bool copy_from_containerd(const std::string& image, const std::string& program, const Path& target,
                          const ImageStore& store, Files& files) {
  const auto top = store.find(stored_image_name(image));
  if (!top) throw missing_image(image);
  const auto tree = follow_image(image, *top, architecture, [&](const Blob& blob) {
    std::string text;
    store.read(blob.digest, [&](std::string_view piece) { text += piece; });
    return text;
  });
  for (auto part = tree.blobs.rbegin(); part != tree.blobs.rend(); ++part) {
    if (part->blob.media_type.find(".tar") == std::string::npos) continue;
    if (!store.size(part->blob.digest))
      throw Error("containerd has discarded the layers of " + image,
                  "set discard_unpacked_layers = false in its configuration, restart it, and "
                  "remove and pull that image");
    if (copy_from_layer(part->blob, program, target, store, files)) return true;
  }
  return false;
}

bool copy_from_crio(const std::string& image, const std::string& program, const Path& target,
                    const Cri& runtime, Files& files) {
  const auto layers = crio_image_layers(image, runtime.image_root(), files);
  if (!layers && !runtime.has_image(image)) throw missing_image(image);
  if (!layers)
    throw Error(
        fmt::format("CRI-O does not keep {} under that name in {}", image, runtime.image_root()));
  const auto path = program_in_layers(program, *layers, files);
  const auto bytes = path ? files.open(*path) : nullptr;
  if (bytes) write_executable(*bytes, target, files);
  return bytes != nullptr;
}

}  // namespace

void require_readable_images(const Cri& runtime) {
  if (const auto name = runtime.version().name; name != "containerd" && name != "cri-o")
    throw Error("kcluster can read the images of containerd and CRI-O, but not those of " + name,
                "use a control plane that has one of these two runtimes");
}

void copy_image_program(const std::string& image, const std::string& program, const Path& target,
                        const std::string& cri_socket, const Ports& ports) {
  const auto runtime = ports.cri(cri_socket);
  if (copy_from_container(image, program, target, *runtime, ports.files)) return;
  require_readable_images(*runtime);
  const bool is_copied =
      runtime->version().name == "cri-o"
          ? copy_from_crio(image, program, target, *runtime, ports.files)
          : copy_from_containerd(image, program, target, *ports.images(cri_socket), ports.files);
  if (!is_copied) throw Error(image + " has no program " + program);
}

void copy_running_program(const std::string& program, const Path& target,
                          const std::string& cri_socket, const Ports& ports) {
  if (!copy_from_container("", program, target, *ports.cri(cri_socket), ports.files))
    throw Error(program + " does not run on this node", "run the command on a control plane");
}

}  // namespace kcluster
