#include "phases/images/required.h"

#include "base/error.h"
#include "cri/sandbox_image.h"
#include "node/preflight.h"
#include "node/read_configuration.h"
#include "observe/node.h"
#include "plan/images.h"
#include "plan/settle.h"

namespace kcluster {
namespace {

Seen seen_by(const Ports& ports, const Config& wanted) {
  return observe_node(ports.files, ports.system, ports.cri, wanted.init.node.cri_socket);
}

}  // namespace

std::vector<std::string> required_images(const InitFlags& flags, const Ports& ports) {
  Config wanted = read_wishes(flags, ports);
  settle_version(wanted.cluster, seen_by(ports, wanted));
  return images(wanted);
}

std::vector<std::string> pull_required_images(const InitFlags& flags,
                                              const std::vector<std::string>& only, Ports& ports) {
  Config wanted = read_wishes(flags, ports);
  const Seen seen = seen_by(ports, wanted);
  settle_version(wanted.cluster, seen);
  settle_socket(wanted.init.node, seen);
  const auto cri = ports.cri(wanted.init.node.cri_socket);
  cri->version();  // one Silence, not one for each image
  auto plan = plan_pull(wanted, with_sandbox(images(wanted), sandbox_image(*cri, ports.system)));
  plan.policy = PullPlan::Policy::always;
  if (!only.empty()) plan.images = only;
  Error failure("not every image could be pulled");
  failure.findings = try_pulls(plan, *cri, ports.clock, ports.tell);
  if (!failure.findings.empty()) throw failure;
  return plan.images;
}

}  // namespace kcluster
