#include "etcd/responding.h"

#include <future>

namespace kcluster {
namespace {

TimedAttempt<EtcdStatus> first_status(const Etcd& etcd, const EtcdMember& member) {
  TimedAttempt<EtcdStatus> failure;
  for (const auto& url : member.client_urls) {
    auto status = attempt_in_time([&] { return etcd.status(url); });
    if (status) return status;
    if (!failure.late) failure = std::move(status);
  }
  return failure;
}

}  // namespace

std::vector<TimedAttempt<EtcdStatus>> member_statuses(const Etcd& etcd,
                                                      std::span<const EtcdMember> members) {
  std::vector<std::future<TimedAttempt<EtcdStatus>>> asked;
  for (const auto& member : members)
    asked.push_back(std::async(std::launch::async, [&] { return first_status(etcd, member); }));
  std::vector<TimedAttempt<EtcdStatus>> statuses;
  for (auto& each : asked) statuses.push_back(each.get());
  return statuses;
}

std::vector<std::string> not_responding(const Etcd& etcd, std::span<const EtcdMember> members) {
  const auto statuses = member_statuses(etcd, members);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < members.size(); ++i)
    if (!statuses[i]) names.push_back(members[i].name);
  return names;
}

}  // namespace kcluster
