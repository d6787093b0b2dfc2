#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "base/program.h"
#include "cli/config/command.h"
#include "phases/init/prepare.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cri/sandbox_image.h"
#include "observe/node.h"
#include "phases/preflight.h"
#include "plan/images.h"
#include "plan/settle.h"

namespace kcluster {
namespace {

/// kubeadm's object, so that its readers find what they know.
Json images_object(const std::vector<std::string>& names) {
  return {{"apiVersion", "output.kubeadm.k8s.io/v1alpha3"}, {"kind", "Images"}, {"images", names}};
}

void print_images(const std::vector<std::string>& names, const Globals& globals,
                  const char* prefix = "") {
  if (globals.output != "text") return print_object(images_object(names), globals);
  for (const auto& name : names) fmt::print("{}{}\n", prefix, name);
}

Seen seen_by(const Ports& ports, const Config& wanted) {
  return observe_node(ports.files, ports.system, ports.cri, wanted.init.node.cri_socket);
}

void list_images(const Globals& globals, const InitFlags& flags) {
  LocalRunner runner(globals);
  Config wanted = read_wishes(flags, runner.ports());
  settle_version(wanted.cluster, seen_by(runner.ports(), wanted));
  print_images(images(wanted), globals);
}

// Asked for by its user, so also where a tag may have moved: every image is pulled.
void fetch_images(const Globals& globals, const InitFlags& flags) {
  LocalRunner runner(globals);
  Ports& ports = runner.ports();
  Config wanted = read_wishes(flags, ports);
  const Seen seen = seen_by(ports, wanted);
  settle_version(wanted.cluster, seen);
  settle_socket(wanted.init.node, seen);
  const auto cri = ports.cri(wanted.init.node.cri_socket);
  cri->version();  // one Silence, not one for each image
  auto plan = plan_pull(wanted, with_sandbox(images(wanted), sandbox_image(*cri, ports.system)));
  plan.policy = PullPlan::Policy::always;
  Error failure("not every image could be pulled");
  failure.findings = try_pulls(plan, *cri, ports.clock, ports.tell);
  if (!failure.findings.empty()) throw failure;
  print_images(plan.images, globals, called_as_kubeadm() ? "[config/images] Pulled " : "");
}

void add_image_flags(CLI::App& command, InitFlags& flags) {
  command.add_option("--config", flags.config, "kubeadm configuration file");
  command.add_option("--kubernetes-version", flags.kubernetes_version,
                     "Kubernetes version; default: the installed kubelet's");
  command.add_option("--image-repository", flags.image_repository, "image repository");
  command.add_option("--feature-gates", flags.feature_gates,
                     "kubeadm's feature gates, Name=true,…");
}

using Run = void (*)(const Globals&, const InitFlags&);

void add_command(CLI::App& images, Session& session, const char* name, const char* summary,
                 Run run) {
  auto* command = images.add_subcommand(name, summary);
  auto flags = std::make_shared<InitFlags>();
  add_image_flags(*command, *flags);
  add_object_output(*command, session.globals);
  if (run == fetch_images)
    command->add_option("--cri-socket", flags->cri_socket, "socket of the container runtime");
  runs(*command, session, [&session, flags, run] { run(session.globals, *flags); });
}

}  // namespace

void add_images(CLI::App& config, Session& session) {
  auto* images = config.add_subcommand("images", "the images of a control-plane node");
  images->require_subcommand(1);
  add_command(*images, session, "list", "list the image names", list_images);
  add_command(*images, session, "pull", "pull the images", fetch_images);
}

}  // namespace kcluster
