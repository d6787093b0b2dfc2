#include "phases/etcd/objects/accident.h"

#include <algorithm>
#include <set>

#include "phases/etcd/objects/relations.h"

namespace kcluster {
namespace {

using Match = KeyFilter::Match;

constexpr Seconds kOneAccident{60};
constexpr std::chrono::hours kSecondTry{1};

/// A working cluster deletes these all day.
bool is_routine(const StoredKey& key, const KeyChange& change) {
  constexpr std::string_view kTypes[] = {"pods", "jobs", "endpoints", "leases"};
  return change.was_owned || std::ranges::count(kTypes, key.type) > 0 ||
         key.name.starts_with("sh.helm.release.") || key.name.starts_with("bootstrap-token-");
}

}  // namespace

std::string Deletion::title() const {
  return key.type + "/" + key.name + (key.space.empty() ? "" : " in " + key.space);
}

void AccidentFinder::add(const KeyChange& change) {
  if (change.revision < revision_ || (!change.begins_deletion && !change.is_deletion)) return;
  revision_ = change.revision;
  const auto key = StoredKey::parse(change.key);
  const auto match = filter_.match(key);
  const bool is_known = !entries_.empty() && entries_.back().revision == change.revision;
  if (match != Match::none && change.begins_deletion && !is_known)
    add_deletion({{key, change.revision, change.time}, match, change.previous_revision},
                 is_routine(key, change));
  if (key.type == "namespaces" && change.is_deletion) going_spaces_.erase(key.name);
}

/// What goes with its namespace is part of that one deletion.
void AccidentFinder::add_deletion(Entry entry, bool is_routine) {
  if (is_routine && entry.match != Match::named) return;
  if (const auto going = going_spaces_.find(entry.key.space); going != going_spaces_.end()) {
    auto& space = entries_[going->second];
    space.match = std::max(space.match, entry.match);
    if (entry.last_write < space.revision)
      space.last_write = std::max(space.last_write, entry.last_write);
    return;
  }
  if (is_second_try(entry)) return;
  if (entry.key.type == "namespaces") going_spaces_[entry.key.name] = entries_.size();
  entries_.push_back(std::move(entry));
}

/// The empty claim that took the place of a deleted one is deleted to get the old one back.
bool AccidentFinder::is_second_try(const Entry& entry) const {
  return entry.key.type == kClaimType && std::ranges::any_of(entries_, [&](const Entry& each) {
           const bool is_its_space =
               each.key.type == "namespaces" && each.key.name == entry.key.space;
           return (each.key == entry.key || is_its_space) && entry.time - each.time < kSecondTry;
         });
}

/// Of several named objects, all have to be there.
std::optional<std::size_t> AccidentFinder::latest() const {
  std::optional<std::size_t> found;
  std::set<StoredKey> named;
  bool has_included = false;
  for (auto i = entries_.size(); i-- > 0;) {
    const auto& each = entries_[i];
    if (each.match == Match::included && !std::exchange(has_included, true)) found = i;
    if (each.match != Match::named || !named.insert(each.key).second) continue;
    // An earlier deletion of a namespace took a forerunner of what was deleted later.
    if (each.key.type != "namespaces" || named.size() == 1) found = i;
  }
  return found;
}

std::optional<Accident> AccidentFinder::find() const {
  const auto last = latest();
  if (!last) return std::nullopt;
  auto first = *last;
  auto last_write = entries_[first].last_write;
  for (; first > 0; --first) {
    const auto& before = entries_[first - 1];
    if (entries_[first].time - before.time > kOneAccident || before.revision <= last_write) break;
    last_write = std::max(last_write, before.last_write);
  }
  Accident accident{static_cast<const Deletion&>(entries_[first])};
  for (std::size_t i = 0; i < first; ++i)
    if (entries_[i].match >= Match::included)
      accident.earlier = static_cast<const Deletion&>(entries_[i]);
  return accident;
}

}  // namespace kcluster
