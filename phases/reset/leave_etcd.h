#pragma once
#include <memory>

#include "base/event.h"
#include "cri/cri.h"
#include "etcd/etcd.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "plan/reset/plan.h"

namespace kcluster {


/// Removes this node's member from etcd's cluster, unless it is the last one or gone already; then
/// its static pod, and then its data. Throws Error when the others would not have quorum (unless
/// that is accepted), before anything is changed; also if it runs but keeps timing out. An etcd
/// that is down is warned of. Leaves what lies in the data folder and is not etcd's.
void leave_etcd(const LeaveEtcdPlan& plan, Files& files, const System& system, const OpenEtcd& open,
                const std::function<std::shared_ptr<Cri>()>& cri, const Clock& clock,
                const Tell& tell);

}  // namespace kcluster
