#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/files.h"
#include "kubernetes/paths.h"
#include "phases/upgrade/plan/saved.h"

/// What an upgrade leaves on the node while it runs and for as long as it can be undone, below
/// paths::upgrade; nothing secret but what lay in the files before.
namespace kcluster {

namespace upgrade_folder {
inline const Path files = Path(paths::upgrade) / "files";      ///< host/undo_files.h
inline const Path objects = Path(paths::upgrade) / "objects";  ///< workflow/undo_http.h
}  // namespace upgrade_folder

/// The journal of this node's last upgrade.
struct BegunUpgrade {
  enum class State { open, going_back, finished, undone };
  UpgradeSpec spec;
  SavedUpgrade saved;
  State state = State::open;
  std::string row;     ///< the phase that was begun last
  std::string backup;  ///< file; "": none was taken yet
  /// config hashes of the static pods before they were replaced, by component
  std::map<std::string, std::string> hashes;
};

/// nullopt: none was ever begun. Throws Error for a journal that cannot be read.
std::optional<BegunUpgrade> read_upgrade(const Files& files);
void write_upgrade(const BegunUpgrade& begun, Files& files);
/// For the table of journals (phases/catalog/catalog.h).
/// Throws Error (exit usage) while an upgrade or its rollback is unfinished.
void refuse_open_upgrade(const Files& files);
/// "": no upgrade was ever started.
std::string last_upgrade_id(const Files& files);

/// Changes what it says of the upgrade that is noted there.
void note_row(const std::string& row, Files& files);
void note_hashes(const std::map<std::string, std::string>& hashes, Files& files);

/// Forgets what was there before an upgrade that is finished or undone: it can be undone no more.
void forget_before(Files& files);

/// The static pods' manifests that the upgrade started from; of one that is finished or undone,
/// those that are `here` now. What a journal of an older kcluster does not have was saved beside
/// it.
Manifests manifests_of(const BegunUpgrade& begun, Manifests here, const Files& files);


/// Those of the manifests that a rollback would write back.
std::vector<std::string> rollback_images(const Files& files);

/// "open", "going back", "finished", "undone".
std::string_view words_of(BegunUpgrade::State state);

}  // namespace kcluster
