#pragma once
#include "phases/monitor/ledger.h"
#include "phases/monitor/plan/settings.h"
#include "ports/ports.h"

namespace kcluster {

struct Notification {
  std::string title, body;
  News news = {};
};

/// `node` is the control plane that sends it.
Notification notification_of(News news, const std::string& cluster, const std::string& node);
Notification test_notification(const std::string& cluster, const std::string& node);

/// The request in that format, without its path.
Request request_for(const Notification& message, const std::string& format);

/// To the URL and to the command. Throws Error, which never contains either, unless one of them has
/// taken it. Returns why the other one has failed; "": none has.
std::string send_notification(const Notification& message, const MonitorSettings& settings,
                              Ports& ports);

/// Does nothing without such a URL. Throws Error, which never contains it.
void send_heartbeat(const MonitorSettings& settings, const Ports& ports);

}  // namespace kcluster
