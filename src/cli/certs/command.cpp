#include "cli/certs/command.h"

#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/error.h"
#include "base/text.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/reconfigure/command.h"
#include "cli/terminal.h"
#include "phases/certs/report/expiration.h"
#include "phases/init/upload_certs.h"

namespace kcluster {
namespace {

struct ExpirationOptions {
  CertsChoice choice;
  std::optional<unsigned> warn_days;
};

void warn(const ExpirationInfo& info, unsigned days, Time now) {
  const auto names = ending(info, std::chrono::days(days), std::chrono::floor<Seconds>(now));
  if (names.empty()) return;
  const bool has_ca =
      !ending({{}, info.authorities}, std::chrono::days(days), std::chrono::floor<Seconds>(now))
           .empty();
  throw Error(fmt::format("expires within {} days: {}", days, join(names, ", ")),
              has_ca ? "replace the CAs while the cluster works: kcluster certs rotate-ca all"
                     : "to renew what this node can sign: kcluster certs renew all --within-days " +
                           std::to_string(days));
}

void check_expiration(const Globals& globals, const ExpirationOptions& options) {
  LocalRunner runner(globals);
  const auto info = look_at_expiration(renewal_plan(options.choice, runner), runner.ports().files);
  const auto now = runner.ports().clock.now();
  if (globals.output == "text")
    print_text(table(info, now));
  else
    print_object(to_json(info, now), globals);
  std::fflush(stdout);
  for (const auto& one : info.certificates)
    if (!one.fault.empty())
      tell(runner.ports().tell, {Event::Kind::warning, one.name, one.fault + "; " + one.remedy});
  if (options.warn_days) warn(info, *options.warn_days, now);
}

void add_check_expiration(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand("check-expiration", "show when this node's certificates expire");
  auto options = std::make_shared<ExpirationOptions>();
  add_certs_choice(*c, options->choice);
  c->add_option("--warn-days", options->warn_days, "exit 1 if anything expires within N days")
      ->check(CLI::Range(0, 36500));
  add_object_output(*c, session.globals);
  const auto machines = add_machines_file(*c, {"--warn-days"});
  runs(*c, session, [&session, options, machines] {
    if (!machines->file.empty())
      return expiration_on_machines(session.globals, *machines, options->warn_days);
    check_expiration(session.globals, *options);
  });
}

void add_certificate_key(CLI::App& certs, Session& session) {
  auto* c = certs.add_subcommand("certificate-key", "print a random key for init --upload-certs");
  runs(*c, session, [] { print_text(fmt::format("{}\n", make_certificate_key().reveal())); });
}

}  // namespace

void add_certs_choice(CLI::App& command, CertsChoice& choice) {
  command.add_option("--config", choice.config,
                     "kubeadm configuration file; default: the cluster's stored configuration");
  command.add_option("--cert-dir", choice.cert_dir,
                     "certificate directory; default: /etc/kubernetes/pki");
  command.add_option("--kubeconfig", choice.kubeconfig,
                     "kubeconfig to read the cluster's configuration with; default: admin.conf");
}

void add_certs(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  add_check_expiration(command, session);
  add_certs_renew(command, session);
  add_certs_recover(command, session);
  add_rotate_ca(command, session);
  add_approve_serving(command, session);
  add_generate_csr(command, session);
  add_certificate_key(command, session);
}

}  // namespace kcluster
