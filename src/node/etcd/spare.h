#pragma once
#include "base/event.h"
#include "etcd/etcd.h"
#include "etcd/health.h"
#include "host/clock.h"
#include "node/etcd/members.h"

namespace kcluster {

/// The health to pass to spare_member(). If the quorum would depend on a member that is not well,
/// waits for a moment, because that member may be starting.
EtcdHealth health_before_stop(const Etcd& etcd, const Clock& clock);

/// Before the member at etcd's first endpoint stops: throws Error unless the others keep their
/// quorum (one of two always pauses etcd, which is told), and moves the leadership away from it.
/// With QuorumLoss::allowed it only warns.
void spare_member(const EtcdHealth& health, Etcd& etcd, const Tell& tell,
                  QuorumLoss loss = QuorumLoss::refused);

/// The same, unless that member does not respond: then it counts for no quorum anyway. One that
/// only times out is refused while the others' quorum may depend on it.
void spare_member_if_running(Etcd& etcd, const Clock& clock, const Tell& tell,
                             QuorumLoss loss = QuorumLoss::refused);

}  // namespace kcluster
