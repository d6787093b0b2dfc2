#include "phases/upgrade/next_kubelet.h"

#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubelet_flag.h"
#include "kubernetes/paths.h"
#include "node/preflight.h"
#include "phases/upgrade/request.h"
#include "plan/pods/manual_changes.h"
#include "plan/versions/removals.h"
#include "preflight/check.h"

namespace kcluster {

void check_node_offline(const std::string& version, const std::vector<std::string>& ignored,
                        const Ports& ports) {
  UpgradeRequest request;
  request.final_version = version;
  const auto text = ports.files.read(kubelet_config_file(ports.files)).value_or("");
  const auto kubelet = first_mapping(text, paths::kubelet_config).value_or(Json::object());
  CheckPlan checks;
  checks.upgrade.final_version = final_version_of(request);
  checks.fail_cgroup_v1 = value_in(kubelet, "/failCgroupV1") != false;
  for (const auto& gate : refused_arguments({{}, kubelet, Json(), ""}, checks.upgrade.last()))
    tell(ports.tell,
         {Event::Kind::warning, kLostChanges, gate.what + ", so the upgrade does not keep it"});
  std::vector<Check> rows;
  for (const auto table : {upgrade_node_checks(), final_kubelet_checks()})
    rows.insert(rows.end(), table.begin(), table.end());
  preflight({checks, ignored}, rows, read_only(ports), ports.tell);
}

}  // namespace kcluster
