#pragma once
#include <optional>
#include <vector>

#include "phases/etcd/undelete/plan.h"

namespace kcluster {

/// The steps that give a claim its old volume, without destroying a newer one. `volume` is the old
/// one, if it is selected. Returns whether they settle the claim; if not, it exists on the right
/// volume, and is compared like any other object.
bool plan_claim(const UndeleteInput::Object& claim, const UndeleteInput::Object* volume,
                const UndeleteInput& input, const UndeleteChoices& choices,
                std::vector<UndeleteStep>& steps);

/// Whether the deletion of its claim erases that live PersistentVolume.
bool is_erased_with_claim(const Json& volume);

}  // namespace kcluster
