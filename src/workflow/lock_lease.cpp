#include "workflow/lock_lease.h"

#include <algorithm>

#include "base/json.h"
#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/refusal.h"

namespace kcluster {
namespace {

constexpr const char* kLeases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
constexpr int kNotFound = 404, kConflict = 409;
constexpr Millis kLongestLook{5000};  // a clock that is set meanwhile makes no holder dead

std::string path(const std::string& name) { return kLeases + ("/" + name); }

/// A MicroTime.
std::string micro(Time time) {
  auto text = rfc3339(time);
  const auto rest = time.time_since_epoch() % Seconds(1);
  const auto count = std::chrono::duration_cast<std::chrono::microseconds>(rest).count();
  const auto digits = std::to_string(1000000 + count).substr(1);
  return text.insert(text.size() - 1, "." + digits);
}

std::string identity(const LockHolder& holder) { return holder.node + "/" + holder.command; }

/// nullopt: nobody has it.
std::optional<LockHolder> holder_in(const Json& lease) {
  const auto told = string_in(lease, "/spec/holderIdentity");
  if (told.empty()) return std::nullopt;
  const auto end = std::min(told.find('/'), told.size());
  return LockHolder{told.substr(0, end), told.substr(std::min(end + 1, told.size())),
                    parse_time(string_in(lease, "/spec/acquireTime")).value_or(Time{})};
}

Json lease_of(const std::string& name, const LockHolder& holder, Seconds lifetime, Time now) {
  return {{"apiVersion", "coordination.k8s.io/v1"},
          {"kind", "Lease"},
          {"metadata", {{"name", name}, {"namespace", "kube-system"}}},
          {"spec",
           {{"holderIdentity", identity(holder)},
            {"leaseDurationSeconds", lifetime.count()},
            {"acquireTime", micro(holder.since)},
            {"renewTime", micro(now)}}}};
}

/// nullopt: there is none.
std::optional<Json> read(const Http& api, const std::string& name) {
  const auto response = api.get(path(name));
  if (response.status == kNotFound) return std::nullopt;
  if (!response.ok()) refuse(response, "read Lease kube-system/" + name);
  return parse_json(response.body);
}

/// Whether it went through; false: another one was faster.
bool send(Http& api, const std::string& method, const std::string& name, const Json& body) {
  const auto where = method == "POST" ? kLeases : path(name);
  const auto response = api.send({method, where, body.dump(), "application/json", Secrecy::open});
  if (response.ok()) return true;
  if (response.status == kConflict || response.status == kNotFound) return false;
  refuse(response, "write Lease kube-system/" + name);
}

}  // namespace

bool LockLease::is_dead(const std::string& version, Seconds theirs) {
  const auto now = clock_.now();
  if (version != seen_) {
    seen_ = version;
    unchanged_ = Millis(0);
  } else {
    const auto passed = std::chrono::duration_cast<Millis>(now - looked_);
    unchanged_ += std::clamp(passed, Millis(0), kLongestLook);
  }
  looked_ = now;
  return unchanged_ > theirs;
}

std::optional<LockHolder> LockLease::take(Http& api) {
  own_.since = clock_.now();
  auto fresh = lease_of(name_, own_, lifetime_, own_.since);
  const auto live = read(api, name_);
  if (!live && send(api, "POST", name_, fresh)) return std::nullopt;
  if (!live) return holder_in(read(api, name_).value_or(Json())).value_or(LockHolder{});
  const auto version = string_in(*live, "/metadata/resourceVersion");
  const auto& lifetime = value_in(*live, "/spec/leaseDurationSeconds");
  const Seconds theirs = lifetime.is_number_integer() ? Seconds(lifetime.get<int>()) : lifetime_;
  auto holder = holder_in(*live);
  const bool dead = is_dead(version, theirs);
  if (holder && holder->node != own_.node && !dead) return holder;
  fresh["metadata"]["resourceVersion"] = version;
  if (send(api, "PUT", name_, fresh)) return std::nullopt;
  return holder_in(read(api, name_).value_or(Json())).value_or(LockHolder{});
}

bool LockLease::renew(Http& api) const {
  const auto live = read(api, name_);
  if (!live || string_in(*live, "/spec/holderIdentity") != identity(own_)) return false;
  auto next = lease_of(name_, own_, lifetime_, clock_.now());
  next["metadata"]["resourceVersion"] = string_in(*live, "/metadata/resourceVersion");
  return send(api, "PUT", name_, next);
}

/// It reads the Lease back, since a renewal that was still on its way makes the deletion fail.
void LockLease::release(Http& api) const {
  constexpr int kTries = 3;
  for (int i = 0; i < kTries; ++i) {
    const auto live = read(api, name_);
    if (!live || string_in(*live, "/spec/holderIdentity") != identity(own_)) return;
    const auto version = string_in(*live, "/metadata/resourceVersion");
    send(api, "DELETE", name_, {{"preconditions", {{"resourceVersion", version}}}});
  }
}

}  // namespace kcluster
