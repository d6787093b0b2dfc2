#include "phases/monitor/ledger.h"

#include <algorithm>

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "status/findings/credentials.h"

namespace kcluster {
namespace {

using Severity = HealthFinding::Severity;

constexpr std::chrono::hours kLongestHold{1};

/// Whatever else is wrong with a node that is not ready follows from that, or cannot be seen.
bool is_hidden(const HealthFinding& finding, const Sighting& sighting) {
  const auto node = sighting.ready.find(finding.node);
  return node != sighting.ready.end() && !node->second && finding.name != "not-ready";
}

bool is_untold(const LedgerEntry& entry) {
  return !entry.seen_by.empty() && (!entry.told || *entry.told < entry.finding.severity);
}

void add_finding(const HealthFinding& finding, const Sighting& sighting, Time now, Ledger& ledger) {
  auto& entry = ledger.try_emplace(finding.key(), LedgerEntry{finding, now}).first->second;
  // Control planes may differ on the severity, and must not take turns at raising it.
  const bool is_alone = entry.seen_by.size() == entry.seen_by.count(sighting.node);
  if (entry.seen_by.empty() || finding.severity > entry.finding.severity) entry.since = now;
  if (finding.severity > entry.finding.severity ||
      (is_alone && finding.severity < entry.finding.severity) ||
      (is_untold(entry) && finding.severity == entry.finding.severity))
    entry.finding = finding;
  if (entry.told) entry.told = std::min(*entry.told, entry.finding.severity);
  entry.seen_by.insert(sighting.node);
  entry.is_held =
      is_untold(entry) && (sighting.is_maintenance || sighting.cordoned.contains(finding.node));
  if (entry.is_held) entry.held = now;
}

/// The word of a control plane that is down or gone counts no more.
void drop_witnesses(bool is_seen, const Sighting& sighting, LedgerEntry& entry) {
  std::erase_if(entry.seen_by, [&](const std::string& witness) {
    if (witness == sighting.node) return !is_seen;
    const auto node = sighting.ready.find(witness);
    return node == sighting.ready.end() || !node->second;
  });
}

/// The cluster forgets a credential that has expired, which resolves nothing.
bool has_lapsed(const HealthFinding& finding, Time now) {
  return finding.name == kCredentialExpires && finding.due && *finding.due <= now;
}

bool is_due(const LedgerEntry& entry, Seconds delay, Time now) {
  const bool waits = entry.is_held || now - entry.held < delay;
  return now - entry.since >= delay + (waits ? kLongestHold : Seconds(0));
}

}  // namespace

void enter_sighting(const Sighting& sighting, Time now, Ledger& ledger) {
  std::set<std::string> seen;
  for (const auto& finding : sighting.findings) {
    if (is_hidden(finding, sighting)) continue;
    seen.insert(finding.key());
    add_finding(finding, sighting, now, ledger);
  }
  if (!sighting.is_complete) return;
  for (auto& [key, entry] : ledger) {
    if (entry.seen_by.empty() || (entry.told && is_hidden(entry.finding, sighting))) continue;
    drop_witnesses(seen.contains(key), sighting, entry);
    if (entry.seen_by.empty()) entry.since = now;
  }
  std::erase_if(ledger, [&](const auto& each) {
    const auto& entry = each.second;
    return entry.seen_by.empty() && (!entry.told || has_lapsed(entry.finding, now));
  });
}

News take_news(Seconds delay, Time now, Ledger& ledger) {
  const bool has_new = std::ranges::any_of(ledger, [&](const auto& each) {
    return is_untold(each.second) && is_due(each.second, delay, now);
  });
  const bool has_gone = std::ranges::any_of(ledger, [&](const auto& each) {
    return each.second.seen_by.empty() && now - each.second.since >= delay;
  });
  News news;
  for (auto& [key, entry] : ledger) {
    if (has_new && is_untold(entry) && (!entry.is_held || is_due(entry, delay, now))) {
      news.found.push_back(entry.finding);
      entry.told = entry.finding.severity;
    }
    if (has_gone && entry.seen_by.empty()) news.gone.push_back(entry.finding);
  }
  for (const auto& finding : news.gone) ledger.erase(finding.key());
  std::ranges::stable_partition(news.found, &HealthFinding::is_problem);
  return news;
}

void return_news(const News& news, Time now, Seconds delay, Ledger& ledger) {
  for (const auto& finding : news.found)
    if (const auto entry = ledger.find(finding.key()); entry != ledger.end())
      entry->second.told.reset();
  for (const auto& finding : news.gone)
    ledger.try_emplace(finding.key(), LedgerEntry{finding, now - delay, {}, finding.severity});
}

Json ledger_json(const Ledger& ledger) {
  auto entries = Json::array();
  for (const auto& [key, entry] : ledger)
    entries.push_back({{"finding", finding_json(entry.finding)},
                       {"since", rfc3339(entry.since)},
                       {"seenBy", entry.seen_by},
                       {"told", entry.told ? severity_name(*entry.told) : ""},
                       {"held", rfc3339(entry.held)},
                       {"isHeld", entry.is_held}});
  return entries;
}

Ledger ledger_in(const Json& entries) {
  Ledger ledger;
  for (const auto& fields : list_in(entries, "")) {
    LedgerEntry entry{finding_in(value_in(fields, "/finding")),
                      parse_time(string_in(fields, "/since")).value_or(Time())};
    for (const auto& node : list_in(fields, "/seenBy")) entry.seen_by.insert(string_in(node, ""));
    if (const auto told = string_in(fields, "/told"); !told.empty())
      entry.told = told == "problem" ? Severity::problem : Severity::warning;
    entry.held = parse_time(string_in(fields, "/held")).value_or(Time());
    entry.is_held = value_in(fields, "/isHeld") == true;
    ledger[entry.finding.key()] = std::move(entry);
  }
  return ledger;
}

}  // namespace kcluster
