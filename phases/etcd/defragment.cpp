#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "node/etcd/members.h"
#include "phases/etcd/defragment.h"

namespace kcluster {
namespace {

constexpr Millis kRecovery{60000};

// those that do not answer cannot be defragmented: that is for the user to know, not to guess
std::vector<MemberHealth> in_order(const EtcdHealth& health) {
  auto all = health.members;
  for (const auto& each : all)
    if (!each.status)
      throw Error(fmt::format("the etcd member {} cannot be defragmented: {}",
                              member_label(each.member), each.status.why),
                  "start it again or remove it first: `kcluster etcd status`");
  std::stable_partition(all.begin(), all.end(), [](const auto& each) { return !each.leads(); });
  return all;
}

int unhealthy_voters(const Quorum& quorum) { return quorum.voters() - quorum.sound(); }

/// Waits until no more voters are unhealthy than `before`, and returns the quorum then. A member
/// that somebody has removed meanwhile is not waited for.
Quorum await_recovery(const Quorum& before, const std::string& label, const Etcd& etcd,
                      const Clock& clock) {
  auto now = before;
  clock.await("etcd after the defragmentation of " + label, kRecovery,
              [&]() -> std::optional<std::string> {
                now = look_at_health(etcd).quorum();
                if (unhealthy_voters(now) <= unhealthy_voters(before)) return std::nullopt;
                return now.words();
              });
  return now;
}

Json defragment_one(const MemberHealth& each, const Quorum& quorum, Etcd& etcd, const Tell& sink) {
  const auto label = member_label(each.member);
  if (const auto pause = quorum.against_stopping(each.member.id))
    tell(sink,
         {Event::Kind::warning, label, "etcd does not serve requests during this time: " + *pause});
  const auto before = each.status->db_size;
  etcd.defragment(each.endpoint);
  const auto after = etcd.status(each.endpoint).db_size;
  tell(sink, {Event::Kind::did, label,
              fmt::format("defragmented ({} of {} bytes remain)", after, before)});
  return {{"member", label}, {"before", before}, {"after", after}};
}

}  // namespace

void defragment_members(Etcd& etcd, const Clock& clock, const Tell& sink, Report& report) {
  const auto health = look_at_health(etcd);
  auto quorum = health.quorum();
  if (quorum.margin() < 0)
    throw Error("etcd is not defragmented: " + quorum.words(), "fix the members named first");
  Json done = Json::array();
  std::string words;
  for (const auto& each : in_order(health)) {
    done.push_back(defragment_one(each, quorum, etcd, sink));
    quorum = await_recovery(quorum, member_label(each.member), etcd, clock);
    words += fmt::format("defragmented {}: {} bytes (before: {})\n", member_label(each.member),
                         done.back()["after"].get<std::int64_t>(),
                         done.back()["before"].get<std::int64_t>());
  }
  report.results.push_back({"defragmented", std::move(done), words});
}

}  // namespace kcluster
