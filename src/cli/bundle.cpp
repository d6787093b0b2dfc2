#include "cli/bundle.h"

#include <CLI/App.hpp>
#include <fmt/format.h>

#include "base/error.h"
#include "base/platform.h"
#include "bundle/oci.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/sign_key.h"
#include "cri/sandbox_image.h"
#include "observe/node.h"
#include "phases/advance.h"
#include "phases/images/bundle.h"
#include "phases/images/skopeo.h"
#include "phases/init/prepare.h"
#include "phases/reach.h"
#include "plan/images.h"
#include "plan/settle.h"
#include "report/bundle.h"

namespace kcluster {
namespace {

struct CreateOptions {
  InitFlags flags;
  std::string file;
  SignKey key;
};

struct LoadOptions {
  BundleChoice choice;
  std::optional<std::string> cri_socket;
};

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

void create(const Globals& globals, const CreateOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const Config wanted = settled_wishes(options.flags, ports);
  const auto signer = read_signer(options.key, ports.files, runner.stop());
  const auto& socket = wanted.init.node.cri_socket;
  const auto cri = ports.cri(socket);
  const auto sandbox = sandbox_image(*cri, ports.system);
  refuse_to_save(with_sandbox(images(wanted), sandbox), *cri);
  BundlePlan plan;
  plan.kubernetes_version = wanted.cluster.kubernetes_version.text();
  plan.file = absolute(options.file.empty() ? default_name(plan.kubernetes_version) : options.file);
  const auto store = ports.images(socket);
  plan.images = images(wanted);
  // the other nodes' runtimes are like this one; where the image is not here, they can do without
  if (!sandbox.empty() && store->find(oci::full_name(sandbox)))
    plan.images = with_sandbox(std::move(plan.images), sandbox);
  plan.program = ports.system.facts().program;
  plan.signer = signer ? &*signer : nullptr;
  const auto made = save_bundle(plan, *store, ports.files, ports.clock,
                                told_advance("bundle", ports.tell, runner.stop()));
  ports.report.results.push_back(bundle_result(made, plan.file.string()));
  print_results(ports.report, globals.output);
}

void verify(const Globals& globals, const LoadOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const auto seen = open_bundle_file(options.choice, ports.files,
                                     told_advance("bundle", ports.tell, runner.stop()));
  ports.report.results.push_back(bundle_result(seen.bundle, options.choice.file));
  print_results(ports.report, globals.output);
}

std::vector<std::string> names_of(const Bundle& bundle) {
  std::vector<std::string> names;
  for (const auto& image : bundle.layout.images) names.push_back(image.name);
  return names;
}

void load(const Globals& globals, const LoadOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const auto seen = open_bundle_file(options.choice, ports.files,
                                     told_advance("bundle", ports.tell, runner.stop()));
  NodeRegistration registration;
  registration.cri_socket = options.cri_socket.value_or("");
  settle_socket(registration,
                observe_node(ports.files, ports.system, ports.cri, registration.cri_socket));
  const auto& socket = registration.cri_socket;
  refuse_to_load(options.choice.file, names_of(seen.bundle), *ports.cri(socket));
  const auto names =
      load_bundle(seen, *ports.images(socket), *ports.cri(socket), ports.clock, ports.tell);
  ports.report.results.push_back(loaded_result(names));
  print_outcome(ports.report, would_change(runner), globals.output);
}

CLI::App& add_part(CLI::App& bundle, const char* name, const char* summary) {
  auto* command = bundle.add_subcommand(name, summary);
  command->fallthrough();
  return *command;
}

void add_create(CLI::App& bundle, Session& session) {
  auto& c = add_part(
      bundle, "create",
      "create a bundle with the images of a Kubernetes version from the runtime's image store");
  auto options = std::make_shared<CreateOptions>();
  auto& flags = options->flags;
  c.add_option("--kubernetes-version", flags.kubernetes_version,
               "Kubernetes version; default: the installed kubelet's");
  c.add_option("--output", options->file,
               "file to write; default: kcluster-bundle-VERSION-ARCH.tar");
  c.add_option("--config", flags.config, "kubeadm configuration file");
  c.add_option("--image-repository", flags.image_repository, "image repository");
  c.add_option("--feature-gates", flags.feature_gates, "kubeadm's feature gates, Name=true,…");
  c.add_option("--cri-socket", flags.cri_socket, "socket of the container runtime");
  add_sign_key(c, options->key);
  c.add_option("-o", session.globals.output, "output format: text, json or yaml")
      ->check(CLI::IsMember({"text", "json", "yaml"}));
  runs(c, session, [&session, options] { create(session.globals, *options); });
}

using Run = void (*)(const Globals&, const LoadOptions&);

std::shared_ptr<LoadOptions> add_reader(CLI::App& c, Session& session, Run run) {
  auto options = std::make_shared<LoadOptions>();
  const auto to_absolute = [](const std::string& path) { return absolute(path); };
  c.add_option("file", options->choice.file, "a bundle")->required()->transform(to_absolute);
  c.add_option("--verify-key", options->choice.key, "public key to verify the signature with")
      ->transform(to_absolute);
  add_output(c, session.globals);
  runs(c, session, [&session, options, run] { run(session.globals, *options); });
  return options;
}

}  // namespace

void add_bundle(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  add_create(command, session);
  add_reader(add_part(command, "verify", "verify a bundle and list its contents"), session, verify);
  auto& c = add_part(command, "load", "import a bundle's images into the container runtime");
  const auto options = add_reader(c, session, load);
  c.add_option("--cri-socket", options->cri_socket, "socket of the container runtime");
  add_dry_run(c);
}

void add_bundle_choice(CLI::App& command, BundleChoice& choice) {
  const auto to_absolute = [](const std::string& path) { return absolute(path); };
  auto* file = command
                   .add_option("--bundle", choice.file,
                               "load missing images from this bundle instead of pulling them")
                   ->transform(to_absolute);
  command
      .add_option("--bundle-key", choice.key, "public key to verify the bundle's signature with")
      ->transform(to_absolute)
      ->needs(file);
}

}  // namespace kcluster
