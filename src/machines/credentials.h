#pragma once
#include <string>
#include <vector>

#include "machines/members.h"
#include "phases/certs/rotate_ca.h"

namespace kcluster {

/// Commands for certificates and keys, each taken through all machines in the order that it needs.
/// A run that is interrupted goes on when it is repeated.

/// `arguments`: the names and flags of `certs renew`.
void renew_cluster_certificates(const std::vector<std::string>& arguments, Members& members);

void recover_certificates(Members& members);

/// Through all stages, to the end of the rotation or of its rollback.
void rotate_cluster_cas(const RotateCaOptions& options, Members& members);

/// `change`: enable, rotate or disable. `provider` may be empty.
void change_cluster_encryption(const std::string& change, const std::string& provider,
                               Members& members);

}  // namespace kcluster
