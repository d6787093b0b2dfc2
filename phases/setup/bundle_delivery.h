#pragma once
#include <map>
#include <string>
#include <vector>

#include "config/machines.h"
#include "machines/transport/remote.h"
#include "plan/machines/survey.h"

/// Sends a machine what it lacks of the file's bundle, which must be open.
namespace kcluster {

class BundleDelivery {
 public:
  using Names = std::vector<std::string>;

  BundleDelivery(const MachinesFile& file, const SeenMachine& machine, Remote& remote)
      : file_(file), machine_(machine), remote_(remote) {}

  /// Those that its runtime does not have as they are in the bundle, or has not pinned.
  Names due_images(const Names& images) const;
  /// False if its runtime does not respond: a repair or a reboot has to come first.
  bool has_due_images(const Names& images) const;
  void send_images(const Names& images) const;

  /// Whether the bundle has packages for its system.
  bool has_packages() const;
  /// By request (package_request()): why its apt could not install that from the bundle. It
  /// changes nothing, and leaves the set-up scripts able to check against the bundle.
  std::map<std::string, std::string> missing_packages(const Names& requests) const;
  /// From now on its set-up scripts install from the bundle alone. Returns the paths of the files
  /// that the requests need there. It does nothing unless the file is offline.
  Names send_packages(const Names& requests) const;

 private:
  struct Needed {
    std::vector<std::string> digests;
    std::map<std::string, std::string> missing;
  };

  Json ask_about(const Names& images) const;
  Needed ask_apt(const Names& requests, const Path& directory) const;
  void upload(const std::string& digest, const Path& path) const;

  const MachinesFile& file_;
  const SeenMachine& machine_;
  Remote& remote_;
};

struct ActionRun;
/// send_packages() for an action's machine.
std::vector<std::string> send_bundled_packages(const std::vector<std::string>& requests,
                                               ActionRun& run);

}  // namespace kcluster
