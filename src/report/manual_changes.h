#pragma once
#include <span>
#include <string>

#include "base/event.h"
#include "base/json.h"
#include "base/report.h"
#include "plan/pods/manual_changes.h"

/// Differences between manifests and the configuration, in the same words in every command. Values
/// that may be secret are masked.
namespace kcluster {

/// "kube-apiserver --audit-log-maxage": without any value.
std::string change_subject(const ManualChange& change);

/// "kube-apiserver --audit-log-maxage=30 (configuration: not set)".
std::string change_words(const ManualChange& change);

/// Why a change is a conflict.
std::string conflict_words(const ManualChange& change);

/// A line each: "kept on this node: …", or what happens to it and why.
std::string change_lines(std::span<const ManualChange> changes);

/// Warns, as kLostChanges, of each change that the upgrade cannot keep or that is a conflict.
void warn_of_changes(std::span<const ManualChange> changes, const Tell& tell);

Json to_json(std::span<const ManualChange> changes);

/// The same as a result, "manualChanges".
Result manual_changes_result(std::span<const ManualChange> changes);

}  // namespace kcluster
