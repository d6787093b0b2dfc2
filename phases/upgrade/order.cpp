#include "phases/upgrade/order.h"

#include "base/attempt.h"
#include "base/error.h"
#include "kube/wrong_node.h"
#include "kubernetes/paths.h"
#include "node/reach.h"
#include "observe/membership.h"
#include "phases/upgrade/inspect.h"
#include "phases/upgrade/report/order.h"

namespace kcluster {
namespace {

/// A worker keeps no administrator's credentials.
Kubeconfig admin_kubeconfig(const std::string& given, const Ports& here) {
  const auto path = kubeconfig_path(given, here);
  if (here.files.look(path)) return read_kubeconfig(path, here.files);
  if (!given.empty())
    throw Error("--kubeconfig: there is no " + path.string(),
                "remove the flag on a control plane, which has its own", Exit::usage);
  refuse_on_worker(here.files, Exit::usage, ", or add --kubeconfig FILE");
  throw Error(std::string("there is no ") + paths::admin_conf,
              "run the command on a control plane, or specify a kubeconfig: kcluster upgrade "
              "--kubeconfig FILE",
              Exit::usage);
}

}  // namespace

void report_upgrade_order(const std::string& kubeconfig, Ports& ports) {
  const auto seen = look_before_upgrade(admin_kubeconfig(kubeconfig, ports), ports);
  const auto here = attempt([&] { return observe_membership(ports.files).node.name; });
  ports.report.results = upgrade_course_results(seen, upgrade_course(seen, here ? *here : ""));
}

}  // namespace kcluster
