#include "node/last_patches.h"

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "kubernetes/state_files.h"
#include "workflow/journal.h"

namespace kcluster {

std::string patches_before(const Files& files) {
  const auto upgrade = attempt(
      [&] { return parse_json(files.read(Path(paths::state) / kUpgradeJournal).value_or("")); });
  if (upgrade && string_in(*upgrade, "/state") == "finished")
    return string_in(*upgrade, "/saved/choices/patches");
  for (const auto& [command, place] :
       {std::pair{Journaled::join, "/patches"}, std::pair{Journaled::init, "/node/patches"}}) {
    const auto journal = attempt([&, which = command] { return read_journal(files, which); });
    if (journal && *journal) return string_in((*journal)->wishes, place);
  }
  return {};
}

}  // namespace kcluster
