#include "kubernetes/image_name.h"

#include <algorithm>

namespace kcluster {

std::string stored_image_name(const std::string& image) {
  const auto head = image.substr(0, image.find('/'));
  const bool has_registry =
      head != image && (head == "localhost" || head.find_first_of(".:") != std::string::npos);
  auto name = has_registry ? image : "docker.io/" + image;
  if (head == "index.docker.io") name.erase(0, name.find('.') + 1);
  if (name.starts_with("docker.io/") && std::ranges::count(name, '/') == 1)
    name.insert(name.find('/'), "/library");
  const auto digest = name.find('@'), colon = name.find(':', name.find('/'));
  if (digest == std::string::npos) return colon == std::string::npos ? name + ":latest" : name;
  return colon < digest ? name.erase(colon, digest - colon) : name;
}

std::string without_digest(const std::string& image) { return image.substr(0, image.find('@')); }

std::string image_tag(const std::string& image) {
  const auto name = without_digest(image);
  const auto colon = name.rfind(':');
  return colon == name.npos || name.find('/', colon) != name.npos ? "" : name.substr(colon + 1);
}

std::string image_repository(const std::string& image) {
  const auto name = without_digest(image);
  return image_tag(name).empty() ? name : name.substr(0, name.rfind(':'));
}

bool is_pause_image(const std::string& image) { return image.find("/pause:") != std::string::npos; }

}  // namespace kcluster
