#include "cli/local_runner.h"

#include <poll.h>
#include <unistd.h>

#include <cstdlib>

#include "base/attempt.h"
#include "base/program.h"
#include "cli/command_host.h"
#include "cli/command_log.h"
#include "cli/render.h"
#include "cri/containerd_store.h"
#include "cri/patient_cri.h"
#include "cri/real_cri.h"
#include "cri/shared_cri.h"
#include "etcd/real_etcd.h"
#include "host/fd.h"
#include "host/interrupt.h"
#include "host/real_clock.h"
#include "host/real_files.h"
#include "host/real_system.h"
#include "http/real_http.h"
#include "http/shared_peers.h"
#include "kube/flow_control.h"
#include "kubernetes/paths.h"
#include "phases/catalog/catalog.h"
#include "workflow/node_lock.h"

namespace kcluster {
namespace {

std::optional<std::string> variable(const std::string& name) {
  const char* value = ::secure_getenv(name.c_str());
  return value ? std::optional<std::string>(value) : std::nullopt;
}

/// Man pages and support bundles are files, but change nothing of a node.
bool is_about_this_node(const Globals& globals) {
  return globals.rootfs == "/" && globals.command != "kcluster man" &&
         globals.command != "kcluster doctor" && globals.command != "kcluster apply";
}

/// Programs may read every phase's line, and whoever names a phase needs to see if it was skipped.
Tell renderer_for(const Globals& globals) {
  const bool all = globals.verbosity > 0 || called_as_kubeadm() || globals.output != "text" ||
                   globals.command.ends_with(" phase");
  return progress_renderer(choose_progress(globals.progress), globals.verbosity,
                           all ? PhaseLines::all : PhaseLines::brief);
}

/// Every command can be continued after a kill. Standard error may be what it is waiting for.
void exit_at_once() {
  constexpr std::string_view kMessage =
      "\nerror: interrupted again, so nothing was cleaned up\n"
      "  try: run the same command again to continue\n";
  if (pollfd output{STDERR_FILENO, POLLOUT, 0}; ::poll(&output, 1, 0) > 0)
    attempt([&] { write_all(STDERR_FILENO, kMessage); });
  std::_Exit(static_cast<int>(Exit::interrupted));
}

}  // namespace

struct LocalMachine::Parts {
  Parts(const Globals& globals, Tell sink)
      : log(globals.log),
        may_log(is_about_this_node(globals)),
        tell([this, screen = std::move(sink)](const Event& event) {
          if (log) log->event(event);
          screen(event);
        }),
        command(globals.command),
        clock(interrupt, tell),
        files(globals.rootfs),
        system(interrupt, globals.rootfs, {paths::rest_lock, [this] {
                                             return to_text({command, ::getpid(), clock.now()});
                                           }}) {
    connect();
  }

  std::shared_ptr<Http> dial(const Endpoint& peer, const std::stop_token& stop) const {
    auto http = make_http(peer, stop);
    if (peer.location == Endpoint::Location::internet) return http;  // a URL may hold a token
    if (log) http = logged(http, peer.url, log);
    return with_fitting_pages(throttled(std::move(http), clock, peer.timeout));
  }

  /// A connection ends with the interrupt that it was opened under, so a rollback needs new ones.
  void connect() {
    const auto stop = interrupt.token();
    peers = std::make_shared<SharedPeers>(
        [this, stop](const Endpoint& peer) { return dial(peer, stop); });
    runtimes = std::make_shared<SharedCri>(
        [this, stop](const std::string& socket) { return patient(make_cri(socket, stop), clock); });
  }

  Ports ports() {
    return {
        files,
        system,
        clock,
        report,
        [this](const Endpoint& peer) { return peers->peer(peer); },
        [this](const std::string& socket) { return runtimes->at(socket); },
        variable,
        tell,
        [this](const EtcdAccess& access) { return make_etcd(access, interrupt.token()); },
        [this](const std::string& socket) { return make_image_store(socket, interrupt.token()); }};
  }

  Interrupt interrupt{exit_at_once};
  std::shared_ptr<CommandLog> log;
  bool may_log;
  Tell tell;
  std::string command;
  RealClock clock;
  RealFiles files;
  RealSystem system;
  Report report;
  std::shared_ptr<SharedPeers> peers;
  std::shared_ptr<SharedCri> runtimes;
};

LocalMachine::LocalMachine(const Globals& globals)
    : host_(globals.host),
      parts_(host_ ? nullptr : std::make_unique<Parts>(globals, renderer_for(globals))) {
  if (globals.log && globals.verbosity >= 2 && globals.progress != "json")
    globals.log->show_requests();
}

LocalMachine::~LocalMachine() = default;

Platform LocalMachine::platform() {
  if (host_) return host_->platform();
  Parts* parts = parts_.get();
  const auto clear_interrupt = [parts] {
    parts->interrupt.rearm();
    parts->connect();
  };
  const auto keep_log = [parts] {
    if (parts->log && parts->may_log)
      parts->log->keep(paths::logs, parts->command, parts->clock.now());
  };
  return {parts->ports(),  feature_catalog(), [parts] { return parts->interrupt.token(); },
          clear_interrupt, keep_log,          [parts] { parts->interrupt.stop(); }};
}

LocalRunner::LocalRunner(const Globals& globals)
    : LocalMachine(globals),
      Runner(platform(), {.command = globals.command,
                          .pid = ::getpid(),
                          .dry_run = globals.dry_run,
                          .changes_cluster = globals.has_dry_run,
                          .keeps_history = is_about_this_node(globals) && !globals.drives_fleet,
                          .drives_fleet = globals.drives_fleet}) {}

}  // namespace kcluster
