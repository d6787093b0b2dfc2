#pragma once
#include <chrono>
#include <string>

#include "base/secret.h"
#include "config/machines.h"

namespace kcluster {

/// What a control plane's monitor knows of the Machines file.
struct MonitorSettings {
  std::string cluster = {};  ///< its name, for the messages
  Secret url = {}, heartbeat = {};
  std::string format = {};  ///< "slack", "ntfy" or "json"
  Secret command = {};
  std::chrono::seconds delay{0};
  bool is_worker = false;  ///< it has none of the others, and only reports to the control planes

  bool sends_messages() const { return !url.empty() || !command.empty(); }
  bool notifies() const { return sends_messages() || !heartbeat.empty(); }
};

/// The file's URLs must have been read (phases/setup/inputs.h).
MonitorSettings monitor_settings(const MachinesFile& file);

Secret settings_text(const MonitorSettings& settings);
/// Throws Error (exit usage), which does not quote the text.
MonitorSettings parse_monitor_settings(const std::string& text);
std::string settings_digest(const MonitorSettings& settings);

}  // namespace kcluster
