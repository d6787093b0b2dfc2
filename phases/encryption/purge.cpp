#include "phases/encryption/purge.h"

#include "etcd/health.h"
#include "etcd/refusal.h"
#include "phases/etcd/defragment.h"

namespace kcluster {
namespace {

/// Each member deletes its history in the background, and a defragmentation would copy what is
/// left. A member only responds once it is through, even if it then refuses a repeated request.
void compact_on(const std::string& endpoint, std::int64_t revision, EtcdAccess access,
                const Ports& ports) {
  access.endpoints = {endpoint};
  try {
    ports.etcd(access)->compact(revision);
  } catch (const EtcdRefusal& refusal) {
    if (refusal.reason != EtcdRefusal::Reason::compacted) throw;
  }
}

}  // namespace

void purge_etcd_history(const EtcdAccess& access, const Ports& ports) {
  const auto etcd = ports.etcd(access);
  std::int64_t revision = 0;
  for (const auto& each : look_at_health(*etcd).members) {
    if (!each.status || each.member.learner) continue;  // defragment_members() names a silent one
    if (revision == 0) revision = etcd->revision(each.endpoint);
    compact_on(each.endpoint, revision, access, ports);
  }
  Report sizes;
  defragment_members(*etcd, ports.clock, ports.tell, sizes);
}

}  // namespace kcluster
