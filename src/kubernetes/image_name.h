#pragma once
#include <string>

namespace kcluster {

/// As a runtime stores the image that a pod names: "nginx" is "docker.io/library/nginx:latest". Of
/// a tag and a digest, only the digest stays.
std::string stored_image_name(const std::string& image);

/// An image or its tag, without the "@sha256:..." that may follow.
std::string without_digest(const std::string& image);

/// "3.6.16-0" of "registry.k8s.io/etcd:3.6.16-0", with or without a digest. Empty if it has no tag.
std::string image_tag(const std::string& image);

/// "registry.k8s.io/etcd" of the same image: its name without a tag or a digest.
std::string image_repository(const std::string& image);

/// Of any registry and version.
bool is_pause_image(const std::string& image);

}  // namespace kcluster
