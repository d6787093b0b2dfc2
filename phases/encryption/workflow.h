#pragma once
#include <string>

#include "phases/encryption/change.h"
#include "workflow/runner.h"

namespace kcluster {

/// `encryption enable`, `rotate` and `disable` on this control plane. `kind` is the provider of a
/// new key; empty: the present one, or the default.
void encrypt_cluster(EncryptionWish wish, const std::string& kind, Runner& runner);

/// Reports each API server's keys, and how Secrets are stored in etcd.
void report_encryption(Runner& runner);

}  // namespace kcluster
