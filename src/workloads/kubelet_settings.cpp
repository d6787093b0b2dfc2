#include "workloads/kubelet_settings.h"

#include <fmt/format.h>

#include <cstdlib>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kubernetes/quantity.h"
#include "workloads/pods.h"

namespace kcluster {
namespace {

double amount_in(const Json& object, const std::string& pointer) {
  const auto& value = value_in(object, pointer);
  return value.is_number() ? value.get<double>() : quantity_value(string_in(value, ""));
}

/// What the configuration keeps from the pods.
double reserved(const Json& config, const std::string& resource, double capacity) {
  constexpr double kUsualMaxPods = 110;
  if (resource == "pods")
    return capacity -
           (amount_in(config, "/maxPods") > 0 ? amount_in(config, "/maxPods") : kUsualMaxPods);
  const auto sum = amount_in(config, "/systemReserved/" + resource) +
                   amount_in(config, "/kubeReserved/" + resource);
  if (resource != "memory") return sum;
  const auto threshold = config.contains("evictionHard")
                             ? string_in(config, "/evictionHard/memory.available")
                             : "100Mi";
  return sum + (threshold.ends_with('%') ? capacity * std::strtod(threshold.c_str(), nullptr) / 100
                                         : quantity_value(threshold));
}

std::string amount_text(const std::string& resource, double amount) {
  constexpr double kMebibyte = 1024 * 1024;
  if (resource == "pods") return fmt::format("{:.0f} pods", amount);
  return resource == "cpu" ? fmt::format("{:.0f}m of CPU", amount * 1000)
                           : fmt::format("{:.0f}Mi of memory", amount / kMebibyte);
}

std::string policy_of(const Json& config, const char* pointer) {
  const auto policy = lower(string_in(config, pointer));
  return policy.empty() ? "none" : policy;
}

}  // namespace

Json kubelet_settings_in(const std::string& text) {
  const auto read = attempt([&] { return first_mapping(text, "the kubelet's configuration"); });
  return read && *read ? **read : Json::object();
}

std::optional<Finding> pushed_out_pods(const Json& before, const Json& after, const Json& node,
                                       const std::vector<Json>& pods) {
  ResourceAmounts requested;
  for (const auto& item : pods)
    if (const PodSummary pod(item); !pod.finished && !pod.terminating)
      for (const auto& [resource, amount] : pod.requests) requested[resource] += amount;
  const auto name = string_in(node, "/metadata/name");
  for (const std::string resource : {"memory", "cpu", "pods"}) {
    const auto capacity = amount_in(node, "/status/capacity/" + resource);
    const auto lost = reserved(after, resource, capacity) - reserved(before, resource, capacity);
    const auto left = amount_in(node, "/status/allocatable/" + resource) - lost;
    if (capacity > 0 && lost > 0 && requested[resource] > left)
      return Finding{
          Finding::Weight::error, name, "",
          fmt::format("the new kubelet settings leave {}, and its pods need {}; the kubelet would "
                      "kill some of them",
                      amount_text(resource, std::max(left, 0.0)),
                      amount_text(resource, requested[resource])),
          "reserve less, or first move pods away: kubectl drain --ignore-daemonsets " + name};
  }
  return std::nullopt;
}

std::vector<std::string> outdated_checkpoints(const Json& before, const Json& after) {
  const auto changes = [&](const char* policy, std::initializer_list<const char*> inputs) {
    bool differs = policy_of(before, policy) != policy_of(after, policy);
    for (const auto* input : inputs)
      differs |=
          policy_of(after, policy) != "none" && value_in(before, input) != value_in(after, input);
    return differs;
  };
  std::vector<std::string> files;
  if (changes("/cpuManagerPolicy", {"/reservedSystemCPUs", "/cpuManagerPolicyOptions"}))
    files.emplace_back("cpu_manager_state");
  if (changes("/memoryManagerPolicy", {"/reservedMemory"}))
    files.emplace_back("memory_manager_state");
  return files;
}

}  // namespace kcluster
