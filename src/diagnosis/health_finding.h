#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/json.h"
#include "host/clock.h"

namespace kcluster {

/// What to do about a finding: a command, and the place where it has to run.
struct Remedy {
  std::string advice = {};     ///< stands before the command
  std::string command = {};    ///< to paste
  std::string node = {};       ///< where it runs, as root; "": on any control plane
  std::string with_file = {};  ///< the words of a command with -f that does it: "certs renew all"

  bool operator==(const Remedy&) const = default;
};

/// Something that is wrong with a cluster, or that will stop it. `status`, `doctor`, the metrics,
/// the messages and the plans of upgrades and reboots all show these (status/findings/all.h).
struct HealthFinding {
  /// A problem makes the cluster degraded.
  enum class Severity { warning, problem };

  Severity severity = Severity::warning;
  std::string name;          ///< its kind, which is a row of ailment_table()
  std::string subject = {};  ///< tells it from the others of its kind and node
  std::string node = {};     ///< "": it is about the whole cluster
  std::string what = {};     ///< one sentence without a full stop
  Remedy remedy = {};
  std::optional<Time> due = {};  ///< when something stops, or has stopped

  bool is_problem() const { return severity == Severity::problem; }
  /// The same for as long as the finding lasts, whichever node sees it.
  std::string key() const { return name + " " + node + " " + subject; }
};

using HealthFindings = std::vector<HealthFinding>;

/// What stops within two weeks is a problem.
HealthFinding::Severity severity_by(Time due, Time now);
/// "in 3 days (2027-01-12)", or "on 2027-01-02 14:30 UTC" for the past.
std::string due_text(Time due, Time now);

/// For the result of a check that other commands share. `own_node` has made the check of itself,
/// so the remedy's command runs there; "": it is a check of the cluster.
HealthFinding health_finding(const std::string& name, const Finding& found,
                             const std::string& own_node = "");

/// A worker speaks only for itself: its command runs there, or is one of a few harmless ones.
Remedy remedy_of_worker(Remedy remedy, const std::string& worker);

/// For a reader on that node; "": on none. The command stands in backquotes.
std::string remedy_text(const Remedy& remedy, const std::string& reader_node);
/// Its `what`, with its node if the reader could not tell.
std::string placed_text(const HealthFinding& finding, const std::string& reader_node);
/// "WHAT; REMEDY"
std::string finding_text(const HealthFinding& finding, const std::string& reader_node);

const char* severity_name(HealthFinding::Severity severity);
Json remedy_json(const Remedy& remedy);
Remedy remedy_in(const Json& fields);
Json finding_json(const HealthFinding& finding);
HealthFinding finding_in(const Json& fields);

}  // namespace kcluster
