#pragma once
#include <string>
#include <vector>

#include "machines/executor/executor.h"

/// `certs` with -f. A run that is interrupted goes on when it is repeated.
namespace kcluster {

/// `arguments`: the names and flags of `certs renew`.
void renew_cluster_certificates(const std::vector<std::string>& arguments, Executor& executor,
                                Members& members);

void recover_certificates(Executor& executor, Members& members);

/// Through all stages, to the end of the rotation or of its rollback.
void rotate_cluster_cas(const RotationChoices& choices, Executor& executor, Members& members);

}  // namespace kcluster
