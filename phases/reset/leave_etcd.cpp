#include "phases/reset/leave_etcd.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "base/timed_out.h"
#include "diagnosis/causes.h"
#include "etcd/health.h"
#include "host/await.h"
#include "node/etcd/members.h"
#include "node/reach.h"
#include "node/stop_pod.h"
#include "phases/reset/clearing.h"

namespace kcluster {
namespace {

// Where quorum is lost etcd refuses as long as it is asked.
constexpr std::chrono::seconds kDoubtful{5};
constexpr std::chrono::seconds kBusy{30};
constexpr unsigned kGrace = 0;         // its data is deleted next
constexpr const char* kPod = "etcd-";  // kubeadm's static pod is "etcd-<node>"
// A disk of their own for these is common; emptied, it stays mounted.
constexpr const char* kDataFolders[] = {"member", "member/wal", "member/snap"};

void warn(const Tell& sink, const std::string& what) {
  tell(sink, {Event::Kind::warning, "etcd", what});
}

const EtcdMember* own_member(const EtcdHealth& health, const LeaveEtcdPlan& plan) {
  for (const auto& each : health.members)
    for (const auto& url : each.member.peer_urls)
      if (url == plan.peer_url) return &each.member;
  for (const auto& each : health.members)
    if (!plan.name.empty() && each.member.name == plan.name) return &each.member;
  return nullptr;
}

/// How long to ask for the removal; Error when it is not to be asked for.
Duration patience(const EtcdHealth& health, const EtcdMember& member, const LeaveEtcdPlan& plan,
                  const Tell& sink) {
  const auto against = health.quorum().against_removing(member.id);
  if (!against) return plan.limit;
  if (plan.allow_quorum_loss) {
    warn(sink, *against + "; accepted");
    return std::min<Duration>(plan.limit, kDoubtful);
  }
  throw Error("this node's etcd member cannot leave: " + *against,
              health.quorum().unsure()
                  ? "the members may only be busy: run the same command again"
                  : "fix the members named first, or accept the loss with --allow-quorum-loss");
}

void remove_member(const EtcdMember& member, Millis limit, Etcd& etcd, const Clock& clock,
                   const Tell& sink) {
  await_removal(member, limit, etcd, clock);
  tell(sink, {Event::Kind::did, "etcd", "removed member " + member_label(member)});
}

void leave(const LeaveEtcdPlan& plan, Etcd& etcd, const Clock& clock, const Tell& sink) {
  const auto health = look_at_health(etcd);
  const auto* member = own_member(health, plan);
  if (member == nullptr || health.members.size() == 1) return;
  const auto limit = std::chrono::duration_cast<Millis>(patience(health, *member, plan, sink));
  const auto removed = attempt([&] {
    remove_member(*member, limit, etcd, clock, sink);
  });
  if (removed) return;
  if (!plan.allow_quorum_loss) throw Error(removed.why, "kcluster etcd status");
  warn(sink, "the other members still list it: " + removed.why);
}

/// After `node remove` etcd says so in its log, and exits.
bool was_removed(const Cri& cri, const Files& files) {
  const auto causes = known_causes();
  const auto& marks = std::ranges::find(causes, "etcd-removed", &CauseRow::name)->marks;
  for (const auto& container : cri.containers()) {
    if (container.name != "etcd" || container.pod_namespace != "kube-system") continue;
    const auto log = join(log_of(container, files), "\n");
    if (std::ranges::any_of(marks, [&](auto mark) { return log.find(mark) != log.npos; }))
      return true;
  }
  return false;
}

bool runs_etcd(const Cri& cri) {
  return std::ranges::any_of(cri.containers(), [](const Container& each) {
    return each.name == "etcd" && each.pod_namespace == "kube-system" &&
           each.state == Container::State::running;
  });
}

/// An etcd that runs but times out may be a member that the others need. Throws Error unless it
/// responds after all, or stops.
TimedAttempt<std::vector<EtcdMember>> await_busy_etcd(const Etcd& etcd, const Clock& clock) {
  TimedAttempt<std::vector<EtcdMember>> last;
  try_await(clock, "etcd to respond", kBusy, [&] {
    last = attempt_in_time([&] { return etcd.members(Etcd::Reading::serializable); });
    return last.late ? std::optional(last.why) : std::nullopt;
  });
  if (!last.late) return last;
  throw Error("this node's etcd did not respond in time, so it is unknown whether other members "
              "need it: " + last.why,
              "it may only be busy: run the same command again; to delete it without asking it, "
              "add --allow-quorum-loss");
}

/// Leaves when etcd answers; one that does not may be a failed init's, or the others' to remove.
void leave_if_asked(const LeaveEtcdPlan& plan, const Files& files, const OpenEtcd& open,
                    const std::function<std::shared_ptr<Cri>()>& cri, const Clock& clock,
                    const Tell& sink) {
  const auto access = etcd_access_of(plan.client, files);
  if (!access) return;
  const auto etcd = open(*access);
  auto answers = attempt_in_time([&] { return etcd->members(Etcd::Reading::serializable); });
  if (answers.late && !plan.allow_quorum_loss &&
      attempt([&] { return runs_etcd(*cri()); }).value != false)
    answers = await_busy_etcd(*etcd, clock);
  if (answers) return leave(plan, *etcd, clock, sink);
  if (attempt([&] { return was_removed(*cri(), files); }).value == true) return;
  warn(sink, fmt::format("etcd does not respond ({}); if the cluster has other control planes, run "
                         "on one of them: kcluster node remove {}",
                         answers.why, plan.name));
}

bool is_etcd(const Sandbox& pod) {
  return pod.namespace_ == "kube-system" && pod.name.rfind(kPod, 0) == 0;
}

std::optional<std::string> remove_pods(Cri& cri) {
  auto pods = cri.pods();
  std::erase_if(pods, [](const Sandbox& pod) { return !is_etcd(pod); });
  const bool any = !pods.empty();
  const auto containers = any ? cri.containers() : std::vector<Container>{};
  for (const auto& pod : pods) stop_pod(pod, containers, kGrace, cri);
  return any ? std::optional<std::string>("its pod is being removed") : std::nullopt;
}

/// The kubelet must not bring it back over the data's removal.
void stop_pod(const LeaveEtcdPlan& plan, Files& files,
              const std::function<std::shared_ptr<Cri>()>& cri, const Clock& clock,
              const Tell& sink) {
  files.remove(plan.manifest);
  const auto stopped = attempt([&] {
    const auto runtime = cri();
    clock.await("etcd to stop", std::chrono::duration_cast<Millis>(plan.limit),
                [&] { return remove_pods(*runtime); });
    return true;
  });
  if (!stopped) warn(sink, "its pod cannot be stopped: " + stopped.why);
}

/// etcd's, and what `kcluster etcd restore` leaves beside them (plan/restore/plan.h).
bool is_data(const std::string& name) {
  return name == "member" || name == ".kcluster-restore" || name.starts_with("member.before-") ||
         name.starts_with("member.undone-");
}

}  // namespace

void leave_etcd(const LeaveEtcdPlan& plan, Files& files, const System& system, const OpenEtcd& open,
                const std::function<std::shared_ptr<Cri>()>& cri, const Clock& clock,
                const Tell& sink) {
  if (!plan.local) return;
  leave_if_asked(plan, files, open, cri, clock, sink);
  stop_pod(plan, files, cri, clock, sink);
  const Path data = files.resolved(plan.data_dir);
  Clearing clearing(system.mounts(), files);
  for (const auto* folder : kDataFolders) clearing.manage(data / folder);
  for (const auto& name : files.list(data).value_or(std::vector<std::string>{}))
    if (is_data(name)) clearing.remove(data / name);
}

}  // namespace kcluster
