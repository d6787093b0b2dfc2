#pragma once
#include <span>
#include <string>

#include "base/json.h"
#include "bundle/tree.h"
#include "ports/ports.h"

/// The agent's side of bringing a bundle's images to a machine (phases/setup/bundle_delivery.h).
/// Each request names the runtime's "socket"; if that is empty, it is the only one that there is.
namespace kcluster {

/// Where a blob is uploaded to. It stays there until its image has been loaded, so a run that was
/// interrupted does not send it again.
Path received_blob(const Blob& blob);
Json image_document(const ImageTree& image);

/// For "images": the names of those that are "lacking", "differing" or "unpinned", and the "blobs"
/// to send. With "own", it adds the other fields of MachineImages but "saved".
Json answer_lacking_images(const Json& request, Ports& ports);
/// Loads the "image".
void receive_bundled_image(const Json& request, Ports& ports);
/// "pins" and the optional "needed" are the arguments of RuntimeImages::pin().
void pin_received_images(const Json& request, Ports& ports);

}  // namespace kcluster
