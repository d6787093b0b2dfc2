#pragma once
#include <string>
#include <vector>

#include "phases/images/runtime_images.h"

/// CRI-O's images can be neither read nor written through its socket.
namespace kcluster {

bool is_crio(const Cri& cri);
bool has_skopeo(const Files& files);

/// For CRI-O, throws an Error that says how else to create a bundle.
void refuse_to_save(const Cri& cri);
void copy_into_crio(const ImageTree& image, const OpenBlob& open, Ports& ports);

/// They are in a file of kcluster's in crio.conf.d.
ImagePins crio_pins(const Files& files);
void set_crio_pins(const ImagePins& pins, Ports& ports);

}  // namespace kcluster
