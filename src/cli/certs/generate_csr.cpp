#include <fmt/format.h>
#include <CLI/App.hpp>

#include "cli/certs/command.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "phases/certs/credentials.h"

namespace kcluster {
namespace {

Json to_json(const GeneratedRequests& made) {
  return {{"directory", made.directory}, {"names", made.names}};
}

void print_names(const GeneratedRequests& made) {
  print_text(fmt::format("generating keys and CSRs in {}\n", made.directory));
  for (const auto& name : made.names) print_text(fmt::format("  {}\n", name));
}

void generate(const Globals& globals, const CsrOptions& options) {
  LocalRunner runner(globals);
  const auto [certificates, kubeconfigs] = generate_requests(options, runner.ports());
  if (globals.output != "text")
    return print_value(
        {{"certificates", to_json(certificates)}, {"kubeconfigs", to_json(kubeconfigs)}},
        globals.output);
  print_names(certificates);
  print_names(kubeconfigs);
}

}  // namespace

void add_generate_csr(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand("generate-csr",
                                 "create keys and certificate signing requests for an external CA");
  auto options = std::make_shared<CsrOptions>();
  c->add_option("--config", options->config, "kubeadm configuration file");
  c->add_option("--cert-dir", options->cert_dir, "directory for certificate keys and requests");
  c->add_option("--kubeconfig-dir", options->kubeconfig_dir,
                "directory for kubeconfigs and their requests; default: /etc/kubernetes");
  add_output(*c, session.globals);
  runs(*c, session, [&session, options] { generate(session.globals, *options); });
}

}  // namespace kcluster
