#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/program.h"
#include "cli/config/command.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "phases/images/required.h"

namespace kcluster {
namespace {

/// kubeadm's object, so that its readers find what they know.
Json images_object(const std::vector<std::string>& names) {
  return {{"apiVersion", "output.kubeadm.k8s.io/v1alpha3"}, {"kind", "Images"}, {"images", names}};
}

void print_images(const std::vector<std::string>& names, const Globals& globals,
                  const char* prefix = "") {
  if (globals.output != "text") return print_object(images_object(names), globals);
  for (const auto& name : names) print_text(fmt::format("{}{}\n", prefix, name));
}

struct ImageOptions : InitFlags {
  std::vector<std::string> only;
};

void list_images(const Globals& globals, const ImageOptions& flags) {
  LocalRunner runner(globals);
  print_images(required_images(flags, runner.ports()), globals);
}

void fetch_images(const Globals& globals, const ImageOptions& flags) {
  LocalRunner runner(globals);
  print_images(pull_required_images(flags, flags.only, runner.ports()), globals,
               called_as_kubeadm() ? "[config/images] Pulled " : "");
}

void add_image_flags(CLI::App& command, InitFlags& flags) {
  command.add_option("--config", flags.config, "kubeadm configuration file");
  command.add_option("--kubernetes-version", flags.kubernetes_version,
                     "Kubernetes version; default: the installed kubelet's");
  command.add_option("--image-repository", flags.image_repository,
                     "image repository; default: registry.k8s.io");
  command.add_option("--feature-gates", flags.feature_gates,
                     "kubeadm's feature gates, Name=true,…");
}

using Run = void (*)(const Globals&, const ImageOptions&);

void add_command(CLI::App& images, Session& session, const char* name, const char* summary,
                 Run run) {
  auto* command = images.add_subcommand(name, summary);
  auto flags = std::make_shared<ImageOptions>();
  add_image_flags(*command, *flags);
  add_object_output(*command, session.globals);
  if (run == fetch_images) {
    command->add_option("--cri-socket", flags->cri_socket,
                        "socket of the container runtime; default: detected");
    command->add_option("--image", flags->only, "pull only this image; repeat it for several");
  }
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
