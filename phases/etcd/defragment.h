#pragma once

#include "base/event.h"
#include "base/report.h"
#include "etcd/etcd.h"
#include "host/clock.h"

namespace kcluster {

/// Defragments every member, one at a time, the leader last; each must be well again and quorum as
/// wide as before until the next one. A member blocks its clients meanwhile.
void defragment_members(Etcd& etcd, const Clock& clock, const Tell& tell, Report& report);

}  // namespace kcluster
