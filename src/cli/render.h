#pragma once
#include <string>

#include "base/event.h"

namespace kcluster {

enum class Progress { lines, live, json, none };

/// brief: phases that do not apply are left out, and on a terminal a group of phases is one line.
enum class PhaseLines { brief, all };

/// How events reach stderr: plain lines in a pipe, a live line on a terminal, JSON lines on
/// request. The verbosity is -v: at 0 phases and waits, from 1 every change that the ports tell.
Tell progress_renderer(Progress progress, int verbosity, PhaseLines phases);

/// "began", as in JSON lines and log files.
const char* event_name(Event::Kind kind);

/// "live" on a terminal unless asked otherwise; name: "", "lines", "live", "json".
Progress choose_progress(const std::string& name);

}  // namespace kcluster
