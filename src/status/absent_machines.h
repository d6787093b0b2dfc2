#pragma once
#include <string>
#include <vector>

#include "kube/client.h"

/// What a machine still needs that was off or left out during the last `apply`.
namespace kcluster {

/// A ConfigMap in kube-system. By machine, it has those needs in words.
inline constexpr const char* kAbsentMachines = "kcluster-absent-machines";

std::string absence_words(const std::string& needs, const std::string& apply_command);

/// A sentence for each such machine; none with credentials that may not read it.
std::vector<std::string> absent_machine_warnings(const Client& api);

}  // namespace kcluster
