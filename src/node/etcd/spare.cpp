#include "node/etcd/spare.h"
#include "base/attempt.h"
#include "base/timed_out.h"

namespace kcluster {

EtcdHealth health_before_stop(const Etcd& etcd, const Clock& clock) {
  constexpr Seconds kMemberStart(20);
  auto health = look_at_health(etcd);
  const auto obstacle = [&]() -> std::optional<std::string> {
    const auto quorum = health.quorum();
    if (quorum.voters() == 1 || quorum.is_pair()) return std::nullopt;
    return quorum.against_stopping(etcd.status(etcd.endpoints().front()).member_id);
  };
  if (!obstacle()) return health;
  // If the time runs out, spare_member() refuses and gives the remedy.
  attempt([&] {
    clock.await("the other etcd members", kMemberStart, [&] {
      health = look_at_health(etcd);
      return obstacle();
    });
  });
  return health;
}

void spare_member(const EtcdHealth& health, Etcd& etcd, const Tell& sink, QuorumLoss loss) {
  const auto quorum = health.quorum();
  if (quorum.voters() == 1) return;
  const auto own = etcd.status(etcd.endpoints().front());
  if (const auto against = quorum.against_stopping(own.member_id)) {
    if (loss == QuorumLoss::refused && !quorum.is_pair())
      throw Error("this node's etcd cannot restart now: " + *against,
                  "start the other members first: kcluster etcd members");
    tell(sink,
         {Event::Kind::warning, "etcd", *against + ": the API does not respond during this time"});
  }
  if (own.leader != own.member_id) return;
  for (const auto& each : health.members) {
    if (each.member.id == own.member_id || each.member.learner ||
        !quorum_fault(each, health.alarms_fault).empty())
      continue;
    // Without it the others elect a leader, which only takes a moment longer.
    if (const auto moved = attempt([&] { etcd.move_leader(each.member.id); }); !moved)
      return tell(sink, {Event::Kind::warning, "etcd", "leadership was not moved: " + moved.why});
    return tell(sink, {Event::Kind::did, "etcd", "moved leadership to another member"});
  }
}

void spare_member_if_running(Etcd& etcd, const Clock& clock, const Tell& sink, QuorumLoss loss) {
  const auto own = attempt_in_time([&] { return etcd.status(etcd.endpoints().front()); });
  if (own) return spare_member(health_before_stop(etcd, clock), etcd, sink, loss);
  if (!own.late || loss != QuorumLoss::refused) return;
  // If others have a leader but are too few for a quorum, a slow member still takes part in it.
  const auto quorum = attempt([&] { return look_at_health(etcd).quorum(); });
  if (quorum && quorum->unsure() && quorum->sound() > 0 && !quorum->is_pair())
    throw Error("this node's etcd cannot restart now: " + quorum->words(),
                "the members may only be busy: run the same command again");
}

}  // namespace kcluster
