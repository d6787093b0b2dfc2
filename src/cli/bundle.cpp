#include "cli/bundle.h"

#include <CLI/App.hpp>

#include "base/warnings.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/sign_key.h"
#include "node/reach.h"
#include "phases/images/bundle_commands.h"
#include "phases/offline/create.h"

namespace kcluster {
namespace {

struct CreateOptions : BundleRequest {
  SignKey key;
  std::string machines_file;
  BundleExtras extras;
};

void create(const Globals& globals, const CreateOptions& options) {
  LocalRunner runner(globals);
  const auto signer = read_signer(options.key, runner.ports().files, runner.stop());
  if (options.machines_file.empty()) {
    create_bundle(options, signer ? &*signer : nullptr, runner);
  } else {
    const auto file = read_machines_file(options.machines_file, runner.observed());
    tell_warnings(runner.observed().tell, file.warnings);
    create_site_bundle({options.extras, options.file, signer ? &*signer : nullptr}, file,
                       runner.ports_for_tools(), runner.stop());
  }
  print_results(runner.ports().report, globals.output);
}

void verify(const Globals& globals, const BundleSource& source) {
  LocalRunner runner(globals);
  verify_bundle(source, runner);
  print_results(runner.ports().report, globals.output);
}

void load(const Globals& globals, const BundleSource& source) {
  LocalRunner runner(globals);
  import_bundle(source, runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
}

CLI::App& add_part(CLI::App& bundle, const char* name, const char* summary) {
  auto* command = bundle.add_subcommand(name, summary);
  command->fallthrough();
  return *command;
}

/// The file excludes the flags that describe a cluster in another way.
void add_file_flags(CLI::App& c, CreateOptions& options) {
  auto* file = c.add_option("-f,--file", options.machines_file,
                            "download all that this Machines file needs: packages, images, "
                            "manifests and charts");
  file->check([](const std::string& name) { return name.empty() ? "the file name is empty" : ""; });
  for (const auto* name :
       {"--kubernetes-version", "--config", "--image-repository", "--feature-gates", "--cri-socket"})
    file->excludes(name);
  const auto add = [&](const char* name, const char* value, auto& list, const std::string& text) {
    return c.add_option(name, list, text + "; may be repeated")->type_name(value)->needs(file);
  };
  auto& extras = options.extras;
  add("--from", "VERSION", extras.from,
      "Kubernetes version that runs now: also cover the upgrade from it, and the rollback");
  add("--system", "SYSTEM", extras.systems,
      "system of some machines, such as debian-12/amd64, besides those in the file");
  add("--runtime", "RUNTIME", extras.runtimes, "containerd or cri-o, besides the file's runtime")
      ->check(CLI::IsMember({"containerd", "cri-o"}));
  add("--image", "IMAGE", extras.images,
      "further image for every machine, or a file of `docker save`");
}

void add_create(CLI::App& bundle, Session& session) {
  auto& c = add_part(bundle, "create",
                     "create a bundle with all that a Machines file needs, or with the runtime's "
                     "images of one Kubernetes version");
  auto options = std::make_shared<CreateOptions>();
  auto& flags = options->flags;
  c.add_option("--kubernetes-version", flags.kubernetes_version,
               "Kubernetes version; default: the installed kubelet's");
  c.add_option("--to", options->file,
               "file to write; default: the Machines file's bundle, or kcluster-bundle-VERSION-ARCH.tar")
      ->type_name("FILE");
  c.add_option("--config", flags.config, "kubeadm configuration file");
  c.add_option("--image-repository", flags.image_repository,
               "image repository; default: registry.k8s.io");
  c.add_option("--feature-gates", flags.feature_gates, "kubeadm's feature gates, Name=true,…");
  c.add_option("--cri-socket", flags.cri_socket,
               "socket of the container runtime; default: detected");
  add_file_flags(c, *options);
  add_sign_key(c, options->key);
  c.add_option("-o", session.globals.output, "text (default), json or yaml")
      ->check(CLI::IsMember({"text", "json", "yaml"}));
  runs(c, session, [&session, options] { create(session.globals, *options); });
}

using Run = void (*)(const Globals&, const BundleSource&);

std::shared_ptr<BundleSource> add_reader(CLI::App& c, Session& session, Run run) {
  auto options = std::make_shared<BundleSource>();
  const auto to_absolute = [](const std::string& path) { return absolute(path); };
  c.add_option("file", options->choice.file, "a bundle")->required()->transform(to_absolute);
  c.add_option("--bundle-key", options->choice.key, "public key to verify the signature with")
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
  c.add_option("--cri-socket", options->cri_socket,
               "socket of the container runtime; default: detected");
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
