#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/timed_out.h"
#include "etcd/etcd.h"

namespace kcluster {

/// Asks all members at once, each at its client URLs. The results are in their order.
std::vector<TimedAttempt<EtcdStatus>> member_statuses(const Etcd& etcd,
                                                      std::span<const EtcdMember> members);

/// The names of those members that do not answer at any of their client URLs, or have none.
std::vector<std::string> not_responding(const Etcd& etcd, std::span<const EtcdMember> members);

}  // namespace kcluster
