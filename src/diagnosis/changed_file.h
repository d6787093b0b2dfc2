#pragma once
#include <optional>
#include <string>

namespace kcluster {

/// What reads a file, besides the static pods and the add-ons, which go by their own names.
namespace readers {
inline constexpr const char* runtime = "runtime";
inline constexpr const char* network = "cni";
inline constexpr const char* kubelet = "kubelet";
inline constexpr const char* kubectl = "kubectl";
}  // namespace readers

/// A file of this node, or an add-on's object, that is not as it should be. Kubeconfigs come
/// without their credentials.
struct ChangedFile {
  /// record: as the node had it when it was last seen healthy.
  enum class Source { record, configuration };

  std::string path;  ///< of an object in kube-system: "configmap/coredns"
  std::string reader;
  std::optional<std::string> present, reference;  ///< nullopt: there is no such file
  Source source = Source::record;
  unsigned mode = 0600;
  /// It may differ on purpose, so only an error that names the difference makes it a cause.
  bool needs_pointer = false;
  std::string fault = {};  ///< a trial has shown that the difference does harm

  bool is_object() const { return !path.starts_with('/'); }
};

}  // namespace kcluster
