#include "phases/init/wait_leaders.h"

#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "host/rfc3339.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "node/wait_doctor.h"

namespace kcluster {
namespace {

// a Lease is renewed every 2 s, and given up after 10 s in which that did not work
constexpr Seconds kFirstTerm{2}, kAfterLoss{10};

/// The path of its Lease, by its flags and its --config; "": it runs without leader election.
std::string lease_of(const std::string& name, const Files& files) {
  const auto read = [&](const std::string& path) {
    return first_mapping(files.read(path).value_or(""), path).value_or(Json::object());
  };
  const auto command =
      pod_command(read(manifest_path(name)), name).value_or(std::vector<std::string>{});
  const auto file = flag_value(command, "config");
  const auto config = file ? read(*file) : Json();
  const auto setting = [&](const char* flag, const std::string& key, const std::string& usual) {
    const auto configured = string_in(config, "/leaderElection/" + key);
    return flag_value(command, flag).value_or(configured.empty() ? usual : configured);
  };
  const auto elects = lower(flag_value(command, "leader-elect").value_or("true"));
  if (elects.starts_with('f') || elects == "0") return {};
  return "/apis/coordination.k8s.io/v1/namespaces/" +
         setting("leader-elect-resource-namespace", "resourceNamespace", "kube-system") +
         "/leases/" + setting("leader-elect-resource-name", "resourceName", name);
}

std::optional<std::string> not_leading(const std::string& name, const std::string& path,
                                       const Client& api) {
  const auto lease = api.get(path).value_or(Json());
  const auto since = parse_time(string_in(lease, "/spec/acquireTime"));
  const auto renewed = parse_time(string_in(lease, "/spec/renewTime"));
  if (string_in(lease, "/spec/holderIdentity").empty() || !since || !renewed)
    return name + " is not the leader yet";
  const auto& changes = value_in(lease, "/spec/leaseTransitions");
  const bool lost_before = changes.is_number_integer() && changes.get<int>() > 0;
  if (*renewed - *since >= (lost_before ? kAfterLoss : kFirstTerm)) return std::nullopt;
  return name + " has only just become the leader";
}

}  // namespace

void wait_leaders(const WaitPlan& plan, const Client& api, const ReadPorts& ports) {
  for (const std::string name : kElectedComponents)
    if (const auto path = lease_of(name, ports.files); !path.empty())
      await_explained(
          name + " to lead", plan.components_limit, [&] { return not_leading(name, path, api); },
          name, ports);
}

}  // namespace kcluster
