#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/json.h"
#include "bundle/tree.h"
#include "phases/images/runtime_images.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

/// The agent's side of bringing a bundle's images to a machine (phases/setup/bundle_delivery.h).
/// Each request names the runtime's socket; if that is empty, it is the only one that there is.
namespace kcluster {

/// Where a blob is uploaded to. It stays there until its image has been loaded, so a run that was
/// interrupted does not send it again.
Path received_blob(const Blob& blob);

struct ImageQuery {
  std::string socket;
  std::vector<ImageTree> images;
  bool with_own = false;  ///< also report the images of its static pods and its sandbox
};
void to_json(Json& json, const ImageQuery& query);
void from_json(const Json& json, ImageQuery& query);

struct ImageReport {
  MachineImages images;
  std::set<std::string> blobs;  ///< the digests of those that have to be sent
};
void to_json(Json& json, const ImageReport& report);
void from_json(const Json& json, ImageReport& report);

/// An image whose missing blobs have been uploaded.
struct UploadedImage {
  std::string socket;
  ImageTree image;
};
void to_json(Json& json, const UploadedImage& uploaded);
void from_json(const Json& json, UploadedImage& uploaded);

/// The arguments of RuntimeImages::pin().
struct PinRequest {
  std::string socket;
  ImagePins pins = {};
  std::optional<std::set<std::string>> needed = {};
};
void to_json(Json& json, const PinRequest& request);
void from_json(const Json& json, PinRequest& request);

/// It leaves MachineImages::saved empty.
ImageReport report_images(const ImageQuery& query, Ports& ports);
void receive_bundled_image(const UploadedImage& uploaded, Ports& ports);
void pin_received_images(const PinRequest& request, Ports& ports);

}  // namespace kcluster
