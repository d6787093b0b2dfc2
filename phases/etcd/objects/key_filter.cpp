#include "phases/etcd/objects/key_filter.h"

#include "kube/discovery.h"
#include "phases/etcd/objects/relations.h"
#include "phases/etcd/objects/words.h"
#include "snapshot/resources.h"
#include "snapshot/verify.h"

namespace kcluster {
namespace {

std::string key_type(const std::string& plural, const std::string& group, bool is_custom) {
  const bool has_group =
      is_custom || group == "apiextensions.k8s.io" || group == "apiregistration.k8s.io";
  return has_group ? plural + "." + group : plural;
}

}  // namespace

StoredKey stored_key_of(const SavedObject& saved) {
  return {key_type(saved.resource.plural, api_group(saved.object), saved.is_custom), saved.space(),
          saved.name()};
}

KeyFilter::KeyFilter(const ObjectSelection& selection, const std::vector<StoredKind>& kinds)
    : space_(selection.space), is_everything_(selection.words.empty()) {
  try {
    for (const auto& target :
         targets_of(selection.words, kinds, [](auto&, auto&) { return false; }))
      for (const auto* kind : target.kinds) add(*kind, target.name);
  } catch (const NotInBackup&) {
    return;  // Its definition may be deleted, and a backup still has it.
  }
}

void KeyFilter::add(const StoredKind& kind, const std::string& name) {
  const auto type = key_type(kind.resource.plural, kind.group(), kind.is_custom);
  if (name.empty())
    whole_types_.insert(type);
  else if (type == "namespaces")
    whole_spaces_.insert(name);
  else
    names_.emplace(type, name);
}

KeyFilter::Match KeyFilter::match(const StoredKey& key) const {
  const bool is_space = key.type == "namespaces";
  const auto& space = is_space ? key.name : key.space;
  if (whole_spaces_.contains(space)) return Match::included;
  if (!space.empty() && !space_.empty() && space != space_) return Match::none;
  if (names_.contains({key.type, key.name})) return Match::named;
  if (whole_types_.contains(key.type) || (is_everything_ && !space.empty())) return Match::included;
  const bool is_beside = space_.empty() ? is_space && whole_spaces_.empty() : space == space_;
  return is_beside ? Match::nearby : Match::none;
}

bool KeyFilter::may_be_in(const FileBytes& snapshot) const {
  auto missing = names_;
  for (const auto& each : whole_spaces_) missing.emplace("namespaces", each);
  if (!space_.empty()) missing.emplace("namespaces", space_);
  Damages none;
  const auto database = open_bolt(snapshot, snapshot.size() - digest_bytes(snapshot.size()), none);
  if (missing.empty() || !database) return true;
  bool has_usual_keys = false;  // With another --etcd-prefix, only an API server can tell.
  count_resources(*database, [&](std::string_view key, std::string_view) {
    const auto parsed = StoredKey::parse(key);
    has_usual_keys = has_usual_keys || parsed.type == "namespaces";
    if (parsed.space.empty() || space_.empty() || parsed.space == space_)
      missing.erase({parsed.type, parsed.name});
  });
  return missing.empty() || !has_usual_keys;
}

}  // namespace kcluster
