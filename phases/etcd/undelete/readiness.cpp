#include "phases/etcd/undelete/readiness.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "phases/etcd/objects/comparison.h"
#include "phases/etcd/objects/relations.h"

namespace kcluster {
namespace {

long long number_at(const Json& object, const char* pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number_integer() ? value.get<long long>() : 0;
}

long long ready_pods(const std::string& kind, const Json& object) {
  if (kind != "Pod")
    return number_at(object, kind == "DaemonSet" ? "/status/numberReady" : "/status/readyReplicas");
  const auto* ready = of_type(list_in(object, "/status/conditions"), "Ready");
  return ready != nullptr && string_in(*ready, "/status") == "True" ? 1 : 0;
}

long long wanted_pods(const std::string& kind, const Json& object) {
  if (kind == "Pod") return 1;
  return number_at(object,
                   kind == "DaemonSet" ? "/status/desiredNumberScheduled" : "/spec/replicas");
}

/// While pods of an older template are left, the ready ones may be those.
bool is_rolling_out(const std::string& kind, const Json& object) {
  if (kind == "DaemonSet")
    return number_at(object, "/status/updatedNumberScheduled") < wanted_pods(kind, object);
  if (kind != "Deployment" && kind != "StatefulSet") return false;
  return number_at(object, "/status/updatedReplicas") < number_at(object, "/status/replicas");
}

std::optional<std::string> missing_pods(const SavedObject& saved, const Json& live) {
  const auto kind = saved.kind();
  if (kind != "Pod" &&
      number_at(live, "/status/observedGeneration") < number_at(live, "/metadata/generation"))
    return "its controller has not seen it yet";
  const auto wanted = std::min(ready_pods(kind, saved.object), wanted_pods(kind, live));
  if (const auto ready = ready_pods(kind, live); ready < wanted)
    return fmt::format("{} of {} pods are ready", ready, wanted);
  const bool rolls_by_itself =
      string_in(live, "/spec/updateStrategy/type") != "OnDelete" &&
      number_at(live, "/spec/updateStrategy/rollingUpdate/partition") == 0 &&
      value_in(live, "/spec/paused") != true;
  if (rolls_by_itself && is_rolling_out(kind, live) && !is_rolling_out(kind, saved.object))
    return "its new pods have not replaced the old ones";
  return std::nullopt;
}

}  // namespace

bool was_ready(const SavedObject& saved) {
  const auto kind = saved.kind();
  if (is_made_by_controller(saved)) return false;
  if (kind == "Service") return !outside_addresses(saved.object).empty();
  if (kind == "PersistentVolumeClaim") return string_in(saved.object, "/status/phase") == "Bound";
  if (kind == "Pod" && string_in(saved.object, "/spec/restartPolicy") != "Always") return false;
  return is_workload(saved) && ready_pods(kind, saved.object) > 0;
}

std::optional<std::string> missing_readiness(const SavedObject& saved, const Json& live) {
  if (saved.kind() == "Service") {
    if (!outside_addresses(live).empty() || string_in(live, "/spec/type") != "LoadBalancer")
      return std::nullopt;
    return "its load balancer has given it no address";
  }
  if (saved.kind() != "PersistentVolumeClaim") return missing_pods(saved, live);
  if (string_in(live, "/status/phase") == "Bound") return std::nullopt;
  return "it is not bound to its volume " + string_in(saved.object, "/spec/volumeName");
}

}  // namespace kcluster
