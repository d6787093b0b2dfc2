#pragma once
#include <map>
#include <string>
#include <vector>

#include "config/machines.h"
#include "machines/transport/remote.h"
#include "phases/images/receive.h"
#include "phases/setup/plan/fleet.h"
#include "plan/machines/survey.h"

/// Sends a machine what it lacks of the file's bundle, which must be open.
namespace kcluster {

class BundleDelivery {
 public:
  using Names = std::vector<std::string>;

  BundleDelivery(const MachinesFile& file, const SeenMachine& machine, Remote& remote)
      : file_(file), machine_(machine), remote_(remote) {}

  /// Throws Error if its runtime does not respond.
  MachineImages look_at_images() const;
  /// It also pins the machine's own images, and releases those that nobody needs any more.
  void send_images(const LoadBundle& load, const Survey& survey) const;

  /// Whether the bundle has packages for its system.
  bool has_packages() const;
  /// By request (package_request()): why its apt could not install that from the bundle. It
  /// changes nothing, and leaves the set-up scripts able to check against the bundle. Throws Error
  /// if the cause is among the machine's own packages.
  std::map<std::string, std::string> missing_packages(const Names& requests) const;
  /// From now on its set-up scripts install from the bundle alone. Returns the paths of the files
  /// that the requests need there. It does nothing unless the file is offline.
  Names send_packages(const Names& requests) const;

 private:
  struct Needed {
    std::vector<std::string> digests;
    std::map<std::string, std::string> missing;
  };

  ImageReport ask_about(const Names& images, bool with_own = false) const;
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
