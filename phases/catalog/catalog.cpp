#include "phases/catalog/catalog.h"

#include "phases/catalog/user_phase_places.h"
#include "phases/reconfigure/journal.h"
#include "phases/restore/table.h"
#include "phases/upgrade/notes.h"

namespace kcluster {
namespace {

constexpr JournalKind kJournals[] = {
    {.name = kUpgradeJournal, .require_finished = refuse_open_upgrade, .last_id = last_upgrade_id},
    {.name = kChangeJournal, .require_finished = refuse_open_change},
    {.name = kRestoreJournal, .require_finished = refuse_while_restoring},
};

}  // namespace

Catalog feature_catalog() { return {kJournals, check_user_phase_places}; }

}  // namespace kcluster
