#pragma once
#include <optional>
#include <string>
#include <vector>

#include "host/files.h"

/// CRI has no call that reads an image, but CRI-O keeps each layer unpacked in a directory.
namespace kcluster {

/// The directories of an image's layers, the highest first; nullopt: the store lacks the image.
/// `image_root` is Cri::image_root(), "STORE/overlay-images". Throws Error for another driver.
std::optional<std::vector<Path>> crio_image_layers(const std::string& image, const Path& image_root,
                                                   const Files& files);

/// Where on the node the program of that name lies in those layers. Links never lead out of them.
std::optional<Path> program_in_layers(const std::string& program, const std::vector<Path>& layers,
                                      const Files& files);

}  // namespace kcluster
