#include "etcd/health.h"

#include <algorithm>
#include <future>

#include "base/timed_out.h"

namespace kcluster {
namespace {

using Members = std::vector<EtcdMember>;
using Statuses = std::vector<MemberHealth>;

// it is one member behind all its URLs
MemberHealth ask(const Etcd& etcd, const EtcdMember& member) {
  MemberHealth made;
  made.member = member;
  made.status.why = "has never started";
  for (const auto& url : member.client_urls) {
    auto seen = attempt_in_time([&] { return etcd.status(url); });
    made.endpoint = url;
    made.late = !seen && (made.late || seen.late);
    made.status = std::move(seen);
    if (made.status && made.status->member_id != member.id)
      made.status = {std::nullopt, "another member responds at " + url};
    if (made.status) break;
  }
  return made;
}

Statuses ask_all(const Etcd& etcd, const Members& members) {
  std::vector<std::future<MemberHealth>> asked;
  for (const auto& member : members)
    asked.push_back(std::async(std::launch::async, [&etcd, member] { return ask(etcd, member); }));
  Statuses made;
  for (auto& each : asked) made.push_back(each.get());
  return made;
}

// what the sure list says, with the answers that came by the other one
Statuses listed(const Etcd& etcd, const Members& sure, const Statuses& asked) {
  Statuses made;
  for (const auto& member : sure) {
    const auto same = std::find_if(asked.begin(), asked.end(),
                                   [&](const auto& each) { return each.member == member; });
    made.push_back(same == asked.end() ? ask(etcd, member) : *same);
  }
  return made;
}

void put(const std::vector<EtcdAlarm>& alarms, EtcdHealth& health) {
  for (auto& each : health.members)
    for (const auto& alarm : alarms)
      if (alarm.member_id == each.member.id) each.alarms.push_back(alarm.kind);
}

bool anyone_lacks_leader(const Statuses& members) {
  return std::any_of(members.begin(), members.end(),
                     [](const auto& each) { return each.status && each.status->leader == 0; });
}

bool anyone_led(const Statuses& members) {
  return std::any_of(members.begin(), members.end(),
                     [](const auto& each) { return each.status && each.status->leader != 0; });
}

}  // namespace

std::optional<std::string> no_leader_yet(const Etcd& etcd, const std::string& endpoint) {
  if (etcd.status(endpoint).leader) return std::nullopt;
  return "it has no leader yet";
}

// Without a leader what is sure would only wait for its timeout: so the members are asked first, by
// the list that any of them has.
EtcdHealth look_at_health(const NextEtcd& next) {
  EtcdHealth made;
  const auto members = next()->members(Etcd::Reading::serializable);
  made.members = ask_all(*next(), members);
  if (!anyone_led(made.members)) {
    const bool late = !anyone_lacks_leader(made.members) &&
                      std::any_of(made.members.begin(), made.members.end(),
                                  [](const auto& each) { return each.late; });
    made.list_fault = made.alarms_fault =
        late ? "no member responded in time" : "no member has a leader";
    return made;
  }
  const auto sure = attempt([&] { return next()->members(Etcd::Reading::linearizable); });
  if (sure) made.members = listed(*next(), *sure, made.members);
  const auto alarms = attempt([&] { return next()->alarms(); });
  if (alarms) put(*alarms, made);
  made.list_fault = sure.why;
  made.alarms_fault = alarms.why;
  return made;
}

EtcdHealth look_at_health(const Etcd& etcd) {
  return look_at_health(
      [&] { return std::shared_ptr<const Etcd>(std::shared_ptr<void>(), &etcd); });
}

std::string quorum_fault(const MemberHealth& health, const std::string& alarms_fault) {
  if (health.member.name.empty()) return "has never started";
  if (!health.status) return health.late ? "did not respond in time" : "does not respond";
  if (health.status->leader == 0) return "has no leader";
  const auto corrupt = EtcdAlarm::Kind::corrupt;
  if (std::find(health.alarms.begin(), health.alarms.end(), corrupt) != health.alarms.end())
    return "has the alarm CORRUPT";
  return alarms_fault.empty() ? std::string() : "may have alarms that cannot be read";
}

// Where one says that there is no leader, it has waited for the late ones itself.
Quorum EtcdHealth::quorum() const {
  const bool decided = anyone_lacks_leader(members);
  std::vector<QuorumMember> facts;
  for (const auto& each : members) {
    const bool only_alarms = !alarms_fault.empty() && quorum_fault(each, "").empty();
    facts.push_back({each.member.id, member_label(each.member), each.member.learner,
                     quorum_fault(each, alarms_fault), !decided && (each.late || only_alarms)});
  }
  return Quorum(std::move(facts));
}

}  // namespace kcluster
