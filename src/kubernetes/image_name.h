#pragma once
#include <string>

namespace kcluster {

/// As a runtime stores the image that a pod names: "nginx" is "docker.io/library/nginx:latest". Of
/// a tag and a digest, only the digest stays.
std::string stored_image_name(const std::string& image);

/// Of any registry and version.
bool is_pause_image(const std::string& image);

}  // namespace kcluster
