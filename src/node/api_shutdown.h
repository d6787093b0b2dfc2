#pragma once
#include "base/event.h"
#include "host/files.h"
#include "host/system.h"
#include "plan/rest.h"
#include "ports/read_ports.h"

/// How this node's API server is stopped.
namespace kcluster {

/// How long its flags (plan/pods/shutdown.h) let it take; 0: it closes its port at once.
unsigned shutdown_seconds(const Files& files);

/// The time that it gets to stop: what its flags ask for, else `usual`. kNoGrace stays.
unsigned api_server_grace(unsigned usual, const Files& files);

/// Before it restarts: makes way for the clients of the virtual IP, if this node holds that.
void divert_virtual_ip(Files& files, System& system, const Tell& sink);

/// Before an API server that is alone is killed. Until its successor is ready, iptables drops the
/// other machines' SYNs, so their kernels try again. Otherwise clients would be refused and back
/// off, and then get 403 from a server that has not read its roles yet. A systemd unit removes the
/// rule, after 90 s at the latest, even if this command is gone. A failure changes nothing.
void hold_new_connections(const std::string& program, const Files& files, System& system);
/// What that unit runs: waits until the API server has gone, and another one is ready.
void await_api_restart(const ReadPorts& ports);

}  // namespace kcluster
