#pragma once
#include <functional>
#include <string>

namespace kcluster {

/// Asks the user, and throws Error unless the answer is yes.
using Confirm = std::function<void(const std::string& question)>;

/// Shows the report so far and asks the user. False in a dry run; throws Error if the answer is no.
using Approve = std::function<bool(const std::string& question)>;

}  // namespace kcluster
