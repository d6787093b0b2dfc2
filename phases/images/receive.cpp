#include "phases/images/receive.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "bundle/oci.h"
#include "cri/sandbox_image.h"
#include "host/memory_stream.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "observe/node.h"
#include "phases/images/own_images.h"
#include "phases/images/runtime_images.h"
#include "plan/settle.h"

namespace kcluster {
namespace {

constexpr std::pair<const char*, std::set<std::string> MachineImages::*> kImageLists[] = {
    {"own", &MachineImages::own},
    {"saved", &MachineImages::saved},
    {"lost", &MachineImages::lost},
    {"lacking", &MachineImages::lacking},
    {"differing", &MachineImages::differing},
    {"unpinned", &MachineImages::unpinned}};

Path received_blobs() { return Path(paths::agent_cache) / "images"; }

Json image_document(const ImageTree& image) {
  auto document = oci::to_json(image.target);
  document["name"] = image.name;
  for (const auto& part : image.blobs) {
    document["blobs"].push_back(oci::to_json(part.blob));
    document["blobs"].back()["refs"] = part.refs;
  }
  return document;
}

ImageTree parse_image(const Json& document) {
  ImageTree image{document.at("name"), oci::blob_in(document, "an image"), {}};
  for (const auto& part : document.at("blobs"))
    image.blobs.push_back({oci::blob_in(part, image.name), part.at("refs")});
  return image;
}

std::string requested_socket(const std::string& socket, Ports& ports) {
  NodeRegistration node;
  node.cri_socket = socket;
  if (node.cri_socket.empty())
    settle_socket(node, observe_node(ports.files, ports.system, ports.cri, ""));
  return node.cri_socket;
}

RuntimeImages requested_runtime(const std::string& socket, Ports& ports) {
  return {requested_socket(socket, ports), ports};
}

/// A static pod that does not run now loses nothing by a restart.
void add_own_images(const Cri& runtime, const ImagePins& pins, const Ports& ports,
                    MachineImages& images) {
  const auto add = [&](const std::string& image, bool is_in_use) {
    images.own.insert(image);
    if (const bool is_here = runtime.has_image(image); is_here && !pins.contains(image))
      images.unpinned.insert(image);
    else if (!is_here && is_in_use)
      images.lost.insert(image);
  };
  std::set<std::string> running;
  for (const auto& each : runtime.containers())
    if (each.state == Container::State::running) running.insert(each.name);
  for (const auto& [container, image] : static_pod_images(ports.files))
    add(image, running.contains(container));
  if (const auto sandbox = sandbox_image(runtime, ports.system); !sandbox.empty()) {
    images.sandbox = stored_image_name(sandbox);
    add(stored_image_name(sandbox), true);
  }
}

}  // namespace

Path received_blob(const Blob& blob) { return received_blobs() / oci::hex_part(blob.digest); }

void to_json(Json& json, const ImageQuery& query) {
  json = {{"socket", query.socket}, {"images", Json::array()}};
  for (const auto& image : query.images) json["images"].push_back(image_document(image));
  if (query.with_own) json["own"] = true;
}

void from_json(const Json& json, ImageQuery& query) {
  query = {json.at("socket"), {}, json.contains("own")};
  for (const auto& image : json.at("images")) query.images.push_back(parse_image(image));
}

void to_json(Json& json, const ImageReport& report) {
  json = Json::object();
  for (const auto& [name, list] : kImageLists)
    if (!(report.images.*list).empty()) json[name] = report.images.*list;
  if (!report.images.sandbox.empty()) json["sandbox"] = report.images.sandbox;
  if (!report.blobs.empty()) json["blobs"] = report.blobs;
}

void from_json(const Json& json, ImageReport& report) {
  const std::set<std::string> none;
  for (const auto& [name, list] : kImageLists) report.images.*list = json.value(name, none);
  report.images.sandbox = json.value("sandbox", "");
  report.blobs = json.value("blobs", none);
}

void to_json(Json& json, const UploadedImage& uploaded) {
  json = {{"socket", uploaded.socket}, {"image", image_document(uploaded.image)}};
}

void from_json(const Json& json, UploadedImage& uploaded) {
  uploaded = {json.at("socket"), parse_image(json.at("image"))};
}

void to_json(Json& json, const PinRequest& request) {
  json = {{"socket", request.socket}, {"pins", request.pins}};
  if (request.needed) json["needed"] = *request.needed;
}

void from_json(const Json& json, PinRequest& request) {
  request = {json.at("socket"), json.at("pins").get<ImagePins>()};
  if (json.contains("needed")) request.needed = json["needed"].get<std::set<std::string>>();
}

ImageReport report_images(const ImageQuery& query, Ports& ports) {
  const auto runtime = requested_runtime(query.socket, ports);
  const auto pins = runtime.pins();
  ImageReport report;
  auto& images = report.images;
  for (const auto& image : query.images) {
    if (!pins.contains(image.name)) images.unpinned.insert(image.name);
    if (runtime.has(image)) continue;
    images.lacking.insert(image.name);
    if (runtime.differs(image)) images.differing.insert(image.name);
    for (const auto& part : image.blobs)
      if (!runtime.has_blob(part.blob) && !ports.files.look(received_blob(part.blob)))
        report.blobs.insert(part.blob.digest);
  }
  if (query.with_own)
    add_own_images(*ports.cri(requested_socket(query.socket, ports)), pins, ports, images);
  return report;
}

void receive_bundled_image(const UploadedImage& uploaded, Ports& ports) {
  const auto& image = uploaded.image;
  const auto open = [&](const Blob& blob) -> std::unique_ptr<FileBytes> {
    auto file = ports.files.open(received_blob(blob));
    return file ? std::move(file) : std::make_unique<MemoryBytes>("");  // the runtime has it
  };
  const auto remove_blobs = [&] {
    for (const auto& part : image.blobs) ports.files.remove(received_blob(part.blob));
  };
  try {
    requested_runtime(uploaded.socket, ports).load({&image, 1}, open);
  } catch (const Error&) {
    remove_blobs();  // one of them may be the cause
    throw;
  }
  remove_blobs();
}

void pin_received_images(const PinRequest& request, Ports& ports) {
  requested_runtime(request.socket, ports).pin(request.pins, request.needed);
  ports.files.remove_tree(received_blobs());  // of an interrupted run with another bundle
}

}  // namespace kcluster
