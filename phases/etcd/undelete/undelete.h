#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "base/event.h"
#include "base/report.h"
#include "http/http.h"
#include "phases/etcd/objects/selection.h"
#include "phases/etcd/undelete/plan.h"

namespace kcluster {

/// Sets the volumes of claims that are being deleted to Retain, as far as the user's words mention
/// them or their namespace. It comes before the backup is opened, because a pod that holds such a
/// claim may end at any moment.
void retain_endangered_volumes(const ObjectSelection& selection, Client& api, const Tell& sink);

/// Gets the plan and whether that changes anything, and returns whether to go on.
using ApproveUndelete = std::function<bool(const Result& plan, bool changes)>;

/// Brings those objects of a backup back, and then compares each with the backup. Returns the
/// differences that are no failure; nothing if the plan was not approved. Throws Error with all
/// that is not as it was.
std::vector<Result> undelete(std::vector<SavedObject> objects, const UndeleteChoices& choices,
                             const std::shared_ptr<Http>& http, const Clock& clock,
                             const ApproveUndelete& approve);

}  // namespace kcluster
