#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>

#include "diagnosis/health_finding.h"

/// What people have been told, so that each finding makes one message, and its end another one.
/// The control planes share one ledger, and each enters what it sees.
namespace kcluster {

struct LedgerEntry {
  HealthFinding finding;
  Time since{};                        ///< it has had this severity, or nobody has seen it
  std::set<std::string> seen_by = {};  ///< control planes; empty: it seems to be gone
  std::optional<HealthFinding::Severity> told = {};
  Time held{};           ///< when maintenance last kept it back
  bool is_held = false;  ///< it was last seen during maintenance
};

/// By HealthFinding::key().
using Ledger = std::map<std::string, LedgerEntry>;

/// What one control plane sees in one round.
struct Sighting {
  std::string node;
  HealthFindings findings;
  bool is_complete = true;                 ///< everything has responded, so what it lacks is gone
  std::map<std::string, bool> ready = {};  ///< the cluster's nodes
  std::set<std::string> cordoned = {};
  bool is_maintenance = false;  ///< a command with -f is running
};

struct News {
  HealthFindings found, gone;

  bool empty() const { return found.empty() && gone.empty(); }
};

void enter_sighting(const Sighting& sighting, Time now, Ledger& ledger);

/// What has lasted for `delay`, with whatever else is not told yet. It counts as told from then on.
/// Maintenance keeps a finding back for up to an hour.
News take_news(Seconds delay, Time now, Ledger& ledger);

/// For news that could not be sent: the next round takes it again.
void return_news(const News& news, Time now, Seconds delay, Ledger& ledger);

Json ledger_json(const Ledger& ledger);
Ledger ledger_in(const Json& entries);

}  // namespace kcluster
