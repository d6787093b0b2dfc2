#include "phases/images/receive.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "bundle/oci.h"
#include "host/memory_stream.h"
#include "kubernetes/paths.h"
#include "observe/node.h"
#include "phases/images/runtime_images.h"
#include "plan/settle.h"

namespace kcluster {
namespace {

Path received_blobs() { return Path(paths::agent_cache) / "images"; }

ImageTree parse_image(const Json& document) {
  ImageTree image{document.at("name"), oci::blob_in(document, "an image"), {}};
  for (const auto& part : document.at("blobs"))
    image.blobs.push_back({oci::blob_in(part, image.name), part.at("refs")});
  return image;
}

RuntimeImages requested_runtime(const Json& request, Ports& ports) {
  NodeRegistration node;
  node.cri_socket = request.at("socket");
  if (node.cri_socket.empty())
    settle_socket(node, observe_node(ports.files, ports.system, ports.cri, ""));
  return {node.cri_socket, ports};
}

}  // namespace

Path received_blob(const Blob& blob) { return received_blobs() / oci::hex_part(blob.digest); }

Json image_document(const ImageTree& image) {
  auto document = oci::to_json(image.target);
  document["name"] = image.name;
  for (const auto& part : image.blobs) {
    document["blobs"].push_back(oci::to_json(part.blob));
    document["blobs"].back()["refs"] = part.refs;
  }
  return document;
}

Json answer_lacking_images(const Json& request, Ports& ports) {
  const auto runtime = requested_runtime(request, ports);
  const auto pins = runtime.pins();
  Json answer = Json::object();
  for (const auto& each : request.at("images")) {
    const auto image = parse_image(each);
    if (!pins.contains(image.name)) answer["unpinned"].push_back(image.name);
    if (runtime.has(image)) continue;
    answer["lacking"].push_back(image.name);
    for (const auto& part : image.blobs)
      if (!runtime.has_blob(part.blob) && !ports.files.look(received_blob(part.blob)))
        answer["blobs"].push_back(part.blob.digest);
  }
  return answer;
}

void receive_bundled_image(const Json& request, Ports& ports) {
  const auto image = parse_image(request.at("image"));
  const auto open = [&](const Blob& blob) -> std::unique_ptr<FileBytes> {
    auto file = ports.files.open(received_blob(blob));
    return file ? std::move(file) : std::make_unique<MemoryBytes>("");  // the runtime has it
  };
  const auto remove_blobs = [&] {
    for (const auto& part : image.blobs) ports.files.remove(received_blob(part.blob));
  };
  try {
    requested_runtime(request, ports).load({&image, 1}, open);
  } catch (const Error&) {
    remove_blobs();  // one of them may be the cause
    throw;
  }
  remove_blobs();
}

void pin_received_images(const Json& request, Ports& ports) {
  requested_runtime(request, ports).pin(request.at("pins"));
  ports.files.remove_tree(received_blobs());  // of an interrupted run with another bundle
}

}  // namespace kcluster
