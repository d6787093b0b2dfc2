#pragma once
#include <string>

#include "ports/ports.h"

namespace kcluster {

/// Throws Error for a runtime whose images kcluster can only read while they run.
void require_readable_images(const Cri& runtime);

/// Writes the program of that name from an image on this node to `target`: from a static pod that
/// runs that image, else from the store of containerd or CRI-O. Throws Error.
void copy_image_program(const std::string& image, const std::string& program, const Path& target,
                        const std::string& cri_socket, const Ports& ports);

/// The same from the static pod of that name, whichever image it runs.
void copy_running_program(const std::string& program, const Path& target,
                          const std::string& cri_socket, const Ports& ports);

}  // namespace kcluster
