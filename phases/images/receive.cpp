#include "phases/images/receive.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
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

Path received_blobs() { return Path(paths::agent_cache) / "images"; }

ImageTree parse_image(const Json& document) {
  ImageTree image{document.at("name"), oci::blob_in(document, "an image"), {}};
  for (const auto& part : document.at("blobs"))
    image.blobs.push_back({oci::blob_in(part, image.name), part.at("refs")});
  return image;
}

std::string requested_socket(const Json& request, Ports& ports) {
  NodeRegistration node;
  node.cri_socket = request.at("socket");
  if (node.cri_socket.empty())
    settle_socket(node, observe_node(ports.files, ports.system, ports.cri, ""));
  return node.cri_socket;
}

RuntimeImages requested_runtime(const Json& request, Ports& ports) {
  return {requested_socket(request, ports), ports};
}

/// A static pod that does not run now loses nothing by a restart.
void add_own_images(const Cri& runtime, const ImagePins& pins, const Ports& ports, Json& answer) {
  const auto add = [&](const std::string& image, bool is_in_use) {
    answer["own"].push_back(image);
    if (const bool is_here = runtime.has_image(image); is_here && !pins.contains(image))
      answer["unpinned"].push_back(image);
    else if (!is_here && is_in_use)
      answer["lost"].push_back(image);
  };
  std::set<std::string> running;
  for (const auto& each : runtime.containers())
    if (each.state == Container::State::running) running.insert(each.name);
  for (const auto& [container, image] : static_pod_images(ports.files))
    add(image, running.contains(container));
  if (const auto sandbox = sandbox_image(runtime, ports.system); !sandbox.empty()) {
    answer["sandbox"] = stored_image_name(sandbox);
    add(stored_image_name(sandbox), true);
  }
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
    if (runtime.differs(image)) answer["differing"].push_back(image.name);
    for (const auto& part : image.blobs)
      if (!runtime.has_blob(part.blob) && !ports.files.look(received_blob(part.blob)))
        answer["blobs"].push_back(part.blob.digest);
  }
  if (request.contains("own"))
    add_own_images(*ports.cri(requested_socket(request, ports)), pins, ports, answer);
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
  std::optional<std::set<std::string>> needed;
  if (request.contains("needed")) needed = request["needed"].get<std::set<std::string>>();
  requested_runtime(request, ports).pin(request.at("pins"), needed);
  ports.files.remove_tree(received_blobs());  // of an interrupted run with another bundle
}

}  // namespace kcluster
