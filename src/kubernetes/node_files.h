#pragma once
#include <span>
#include <string>
#include <string_view>

/// Which files each component of a node reads. The backup, `doctor`, `config revert`, the support
/// bundle and `files` all go by this list. observe/node_files.h adds what a node's own flags name.
namespace kcluster {

/// The static pods go by their own names.
namespace components {
inline constexpr const char *kubelet = "kubelet", *kubectl = "kubectl", *network = "cni";
inline constexpr const char *containerd = "containerd", *crio = "cri-o";
}  // namespace components

struct FilePlace {
  enum class Kind {
    settings,    ///< a mistake in it breaks the component
    unit,        ///< a systemd unit or drop-in of the administrator
    registries,  ///< where the runtime pulls images from
    kubeconfig,
    /// It belongs to a package or another program, or the component may not read it at all. So
    /// `doctor` never blames it.
    related,
    /// It may hold keys or passwords in any form, so only a backup takes it.
    credentials,
  };
  enum class Read { at_start, at_each_use };

  /// A path. `*` stands for any part of one name, but not for a leading dot; a final "/" stands for
  /// all that lies below.
  std::string pattern;
  std::string component;
  Kind kind = Kind::settings;
  Read read = Read::at_start;

  bool matches(std::string_view path) const;
  bool is_tree() const { return pattern.ends_with('/'); }
  bool is_of_runtime() const;
};

/// For a file that matches several, the first one counts.
std::span<const FilePlace> usual_places();
/// nullptr: no component usually reads that file.
const FilePlace* find_usual_place(std::string_view path);

/// Whether its component needs no restart for it, and also starts if it is wrong.
bool is_read_at_each_use(std::string_view path);

}  // namespace kcluster
