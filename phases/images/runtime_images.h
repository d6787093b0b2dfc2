#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "bundle/tree.h"
#include "ports/ports.h"

namespace kcluster {

using OpenBlob = std::function<std::unique_ptr<FileBytes>(const Blob& blob)>;
/// By image, the Kubernetes version that it is pinned for.
using ImagePins = std::map<std::string, std::string>;

/// Brings images into this node's runtime without a registry: into containerd through its socket,
/// and into CRI-O with skopeo.
class RuntimeImages {
 public:
  RuntimeImages(const std::string& socket, Ports& ports);

  bool has_name(const std::string& image) const { return cri_->has_image(image); }
  /// CRI-O does not say which digest a name stands for, so there the name is enough.
  bool has(const ImageTree& image) const;
  /// Whether its name stands for another content.
  bool differs(const ImageTree& image) const;
  /// Whether load() does without that blob.
  bool has_blob(const Blob& blob) const;
  /// On a failure containerd keeps none of them, and CRI-O those that it has received.
  void load(std::span<const ImageTree> images, const OpenBlob& open);

  ImagePins pins() const;
  /// Keeps them from the kubelet's garbage collection, since an offline node cannot get them again.
  /// The version before stays pinned for a rollback, and older ones are released.
  /// `needed` are never released. With it, all other images of workloads are released at once.
  void pin(const ImagePins& added, const std::optional<std::set<std::string>>& needed = {});

 private:
  void import(std::span<const ImageTree> images, const OpenBlob& open);

  Ports& ports_;
  std::shared_ptr<Cri> cri_;
  std::shared_ptr<ImageStore> store_;  ///< nullptr for CRI-O
};

}  // namespace kcluster
