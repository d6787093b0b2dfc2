#pragma once
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// Everything that kcluster keeps in paths::state, and the ConfigMaps of unfinished changes.
namespace kcluster {

/// The commands that an unfinished change can block. A restore, `certs recover` and `reset` are
/// never blocked, because they may be the only way out.
enum class Operation { upgrade, reconfigure, endpoint, encryption, ca_rotation, renewal, join };

class Operations {
 public:
  constexpr Operations(std::initializer_list<Operation> operations) {
    for (const auto each : operations) bits_ |= 1U << static_cast<unsigned>(each);
  }
  constexpr bool contains(Operation operation) const {
    return (bits_ & Operations{operation}.bits_) != 0;
  }

 private:
  unsigned bits_ = 0;
};

struct StateFile {
  enum class Reset {
    removes,
    keeps,
    stops_service,  ///< the file goes with the service that reads it
    not_on_node
  };

  std::string_view name;    ///< below paths::state, or a ConfigMap in kube-system
  std::string_view reader;  ///< the command that continues from it, or reads it
  Reset reset = Reset::removes;
  Operations blocked = {};  ///< while it describes an unfinished change
};

inline constexpr std::string_view kUpgradeJournal = "upgrade/upgrade.json",
                                  kChangeJournal = "reconfigure", kRestoreJournal = "etcd-restore";
inline constexpr const char* kRotationMap = "kcluster-ca-rotation";

std::span<const StateFile> state_files();

bool blocks(std::string_view state_file, Operation operation);

/// The entries that `reset` removes from that subdirectory of paths::state; "": from the top.
std::vector<std::string> removed_by_reset(std::string_view directory);

}  // namespace kcluster
