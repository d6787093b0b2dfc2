#include "workflow/cluster_lock.h"

#include <fmt/format.h>

#include <mutex>

#include "base/attempt.h"
#include "host/pause.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

constexpr Millis kBetweenTries{2000}, kRecovery{120000};
constexpr unsigned kRenewals = 6;  // in a lifetime, so that some may fail

/// Of a thread that has nobody to tell: the next try may get through. Also an interruption, which
/// the command itself sees.
void try_to(const std::function<void()>& call) {
  try {
    call();
  } catch (const std::exception&) {
    return;
  }
}

}  // namespace

std::string words_of(const LockHolder& holder, Time now) {
  if (holder.node.empty()) return "another control plane is restarting";
  return fmt::format("{} has been restarting the control plane of {} since {}", holder.command,
                     holder.node, moment_of(holder.since, now));
}

ClusterLock::ClusterLock(ClusterLockPlan plan, const Dial& dial, const Clock& clock, Tell tell)
    : plan_(std::move(plan)),
      clock_(clock),
      tell_(std::move(tell)),
      servers_(plan_.access, dial),
      lease_({plan_.node, plan_.command, {}}, plan_.lifetime, clock, plan_.lease) {}

ClusterLock::~ClusterLock() { release_now(); }

/// nullopt: there is nobody to wait for.
std::optional<std::string> ClusterLock::try_once(Outcome& outcome) {
  several_ = several_ || servers_.find_all() > 1;
  if (!several_) return outcome = Outcome::alone, std::nullopt;
  std::optional<LockHolder> other;
  servers_.ask([&](const auto& api) { other = lease_.take(*api); });
  if (other && plan_.lease != kRestartLease)
    return other->command + " is running on " + other->node;
  return other ? std::optional(words_of(*other, clock_.now())) : std::nullopt;
}

ClusterLock::Outcome ClusterLock::await_lock() {
  auto outcome = Outcome::acquired;
  Time next{}, heard = clock_.now();
  std::string why;
  bool told = false;
  clock_.await("the other control planes", plan_.patience, [&]() -> std::optional<std::string> {
    const auto now = clock_.now();
    if (now < next) return why;
    next = now + kBetweenTries;
    const auto tried = attempt([&] { return try_once(outcome); });
    if (tried && !*tried) return std::nullopt;
    why = tried ? **tried : tried.why;
    if (tried) {
      heard = now;
      if (!std::exchange(told, true)) tell(tell_, {Event::Kind::notice, "waiting", why});
      return why;
    }
    lease_.look_anew();
    if (tried.silence && now - heard < plan_.away) return why;
    outcome = Outcome::unreachable;
    return std::nullopt;
  });
  if (outcome == Outcome::unreachable && plan_.lease == kRestartLease)
    tell(tell_, {Event::Kind::warning, "control plane",
                 "other control planes may restart at the same time, as the API cannot be reached "
                 "to take turns: " +
                     why});
  return outcome;
}

void ClusterLock::keep_renewing() {
  renewing_ = {};
  servers_.reopen();
  renewing_ = std::jthread([this](const std::stop_token& stop) {
    const auto span = std::chrono::duration_cast<Millis>(plan_.lifetime) / kRenewals;
    while (pause_for(span, stop))
      try_to([this] { servers_.ask([this](const auto& api) { lease_.renew(*api); }); });
  });
}

void ClusterLock::acquire() {
  if (alone_) return;  // a rollback may find no API server to ask again
  if (!held_) {
    servers_.reopen();
    const auto outcome = await_lock();
    held_ = outcome == Outcome::acquired;
    alone_ = outcome == Outcome::alone;
  }
  if (held_) keep_renewing();
}

void ClusterLock::release() {
  if (!held_) return;
  const auto healthy = attempt(
      [&] { clock_.await("this control plane to be healthy", kRecovery, plan_.unhealthy); });
  if (!healthy) tell(tell_, {Event::Kind::warning, "control plane", healthy.why});
  release_now();
}

void ClusterLock::release_now() {
  renewing_ = {};
  if (!std::exchange(held_, false)) return;
  try_to([this] { servers_.ask([this](const auto& api) { lease_.release(*api); }); });
}

}  // namespace kcluster
