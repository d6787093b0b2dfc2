#include "phases/images/bundle_commands.h"

#include <fmt/format.h>

#include "base/platform.h"
#include "cri/sandbox_image.h"
#include "kubernetes/firewall.h"
#include "kubernetes/image_name.h"
#include "node/advance.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/node.h"
#include "phases/images/report/bundle.h"
#include "phases/images/skopeo.h"
#include "plan/images.h"
#include "plan/settle.h"
#include "plan/versions/etcd_step.h"

namespace kcluster {
namespace {

Config settled_wishes(const InitFlags& flags, Ports& ports) {
  Config wanted = read_wishes(flags, ports);
  const Seen seen = observe_node(ports.files, ports.system, ports.cri, wanted.init.node.cri_socket);
  settle_version(wanted.cluster, seen);
  settle_socket(wanted.init.node, seen);
  return wanted;
}

std::string default_name(const std::string& version) {
  return fmt::format("kcluster-bundle-{}-{}.tar", version, architecture);
}

OpenBundle open_with_progress(const BundleChoice& choice, Runner& runner) {
  const auto& ports = runner.ports();
  return open_bundle_file(choice, ports.files, told_advance("bundle", ports.tell, runner.stop()));
}

}  // namespace

void create_bundle(const BundleRequest& request, const Signer* signer, Runner& runner) {
  auto& ports = runner.ports();
  if (!request.file.empty()) output_path(request.file, bundle_output(), ports.files);
  const Config wanted = settled_wishes(request.flags, ports);
  const auto& socket = wanted.init.node.cri_socket;
  const auto cri = ports.cri(socket);
  const auto sandbox = sandbox_image(*cri, ports.system);
  refuse_to_save(*cri);
  BundlePlan plan;
  plan.kubernetes_version = wanted.cluster.kubernetes_version.text();
  plan.file = absolute(request.file.empty() ? default_name(plan.kubernetes_version) : request.file);
  const auto store = ports.images(socket);
  plan.images = images(wanted);
  // the other nodes' runtimes are like this one; where the image is not here, they can do without
  if (!sandbox.empty() && store->find(stored_image_name(sandbox)))
    plan.images = with_sandbox(std::move(plan.images), sandbox);
  if (store->find(firewall::image)) plan.images.emplace_back(firewall::image);
  if (const auto etcd = intermediate_etcd_image(wanted.cluster); !etcd.empty()) {
    if (store->find(stored_image_name(etcd)))
      plan.images.push_back(etcd);
    else
      tell(ports.tell, {Event::Kind::notice, "bundle",
                        "to upgrade several control planes with this bundle, run `kcluster config "
                        "images pull --image " +
                            etcd + "` and create it again"});
  }
  plan.program = ports.system.facts().program;
  plan.signer = signer;
  const auto made = save_bundle(plan, *store, ports.files, ports.clock,
                                told_advance("bundle", ports.tell, runner.stop()));
  ports.report.results.push_back(bundle_result(made, plan.file.string()));
}

void verify_bundle(const BundleSource& source, Runner& runner) {
  const auto seen = open_with_progress(source.choice, runner);
  runner.ports().report.results.push_back(bundle_result(seen.bundle, source.choice.file));
}

void import_bundle(const BundleSource& source, Runner& runner) {
  auto& ports = runner.ports();
  const auto seen = open_with_progress(source.choice, runner);
  NodeRegistration registration;
  registration.cri_socket = source.cri_socket.value_or("");
  settle_socket(registration,
                observe_node(ports.files, ports.system, ports.cri, registration.cri_socket));
  RuntimeImages runtime(registration.cri_socket, ports);
  const auto names = load_bundle(seen, runtime);
  for (const auto& name : names)
    if (!runner.dry_run() && !runtime.has_name(name))
      throw Error("skopeo has copied " + name + ", but CRI-O does not show it",
                  "set the same root and driver in /etc/containers/storage.conf as CRI-O has");
  ports.report.results.push_back(loaded_result(names));
}

}  // namespace kcluster
