#include "phases/etcd/objects/selection.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/access/bindings.h"
#include "phases/backup/copy/stored_kinds.h"
#include "phases/etcd/objects/listing.h"
#include "phases/etcd/objects/relations.h"
#include "phases/etcd/objects/words.h"

namespace kcluster {
namespace {

using Role = SavedObject::Role;

constexpr const char* kOlderBackup = "name an older backup from `kcluster etcd backups`";

bool is_namespaced(const StoredKind& kind) {
  return kind.resource.scope == Resource::Scope::namespaced;
}

bool has_owner_in(const Json& object, const std::set<std::string>& uids) {
  return std::ranges::any_of(list_in(object, "/metadata/ownerReferences"), [&](const Json& each) {
    return uids.contains(string_in(each, "/uid"));
  });
}

/// What such a namespace or definition had is partly gone.
void require_whole(const Json& object) {
  if (is_being_deleted(object))
    throw NotInBackup(object_title(object) + " was already being deleted when the backup was taken",
                      kOlderBackup);
}

class Selector {
 public:
  Selector(const ObjectSelection& selection, const Client& copy, const Tell& sink)
      : selection_(selection), copy_(copy), sink_(sink), kinds_(stored_kinds(copy)) {}

  std::vector<SavedObject> select() && {
    require_namespace();
    for (const auto& word : selection_.excluded) exclusions_.push_back(targets({word}).front());
    for (const auto& target : targets(selection_.words)) add_target(target);
    if (selection_.words.empty()) add_everything();
    if (selection_.with_related) {
      add_contents();
      add_releases();
      add_owned();
      add_needed();
      add_bindings();
    }
    require_used_exclusions();
    std::vector<SavedObject> selected;
    mark_owned_by_excluded();
    for (auto& each : objects_)
      if (!excluded_.contains(each.uid())) selected.push_back(std::move(each));
    return selected;
  }

 private:
  std::vector<ObjectTarget> targets(const std::vector<std::string>& words) const {
    return targets_of(words, kinds_, [&](const StoredKind& kind, const std::string& name) {
      bool is_found = false;
      try_each_object(kind, selection_.space, copy_, [&](const Json& object) {
        is_found = is_found || string_in(object, "/metadata/name") == name;
      });
      return is_found;
    });
  }

  const StoredKind* kind_of_type(const std::string& type) const {
    const auto found = std::ranges::find(kinds_, type, &StoredKind::title);
    return found == kinds_.end() ? nullptr : &*found;
  }

  void require_namespace() const {
    const auto& space = selection_.space;
    if (space.empty()) return;
    const auto found = copy_.get("/api/v1/namespaces/" + percent_encoded(space));
    if (!found)
      throw NotInBackup("the backup has no namespace " + space,
                        std::string("list them with `kcluster etcd objects BACKUP namespaces`; if "
                                    "it was deleted before this backup, ") +
                            kOlderBackup);
    if (selection_.with_related && selection_.words.empty()) require_whole(*found);
  }

  bool is_excluded(const StoredKind& kind, const SavedObject& saved) {
    bool is_found = false;
    for (const auto& each : exclusions_) {
      const bool names_it = std::ranges::count(each.kinds, &kind) > 0 &&
                            (each.name.empty() || each.name == saved.name());
      const bool names_its_space = each.kinds.front()->title() == "namespaces" &&
                                   !each.name.empty() && each.name == saved.space();
      if (!names_it && !names_its_space) continue;
      used_exclusions_.insert(each.word);
      is_found = true;
    }
    return is_found;
  }

  /// A misspelt name would let the very object come back that the user wants to leave out.
  void require_used_exclusions() const {
    for (const auto& each : exclusions_)
      if (!each.name.empty() && !used_exclusions_.contains(each.word))
        throw Error("--exclude " + each.word + " names none of the selected objects",
                    "correct the name, or remove that flag", Exit::usage);
  }

  void mark_owned_by_excluded() {
    for (std::size_t before = 0; before != excluded_.size();) {
      before = excluded_.size();
      for (const auto& each : objects_)
        if (each.role != Role::named && has_owner_in(each.object, excluded_))
          excluded_.insert(each.uid());
    }
  }

  void keep(const StoredKind& kind, Json object, Role role) {
    SavedObject saved{std::move(object), kind.resource, kind.is_custom, role};
    if (const auto known = indexes_.find(saved.uid()); known != indexes_.end()) {
      auto& earlier = objects_[known->second].role;
      earlier = std::max(earlier, role);
      return;
    }
    if (is_excluded(kind, saved)) return void(excluded_.insert(saved.uid()));
    indexes_[saved.uid()] = objects_.size();
    if (!selection_.with_related) saved.object["metadata"].erase("managedFields");
    if (selection_.only_rows) reduce_to_row(saved, !exclusions_.empty());
    objects_.push_back(std::move(saved));
  }

  void add_kind(const StoredKind& kind, const std::string& space) {
    for_each_object(kind, space, copy_,
                    [&](Json object) { keep(kind, std::move(object), Role::included); });
  }

  void add_target(const ObjectTarget& target) {
    const auto& space = selection_.space;
    bool is_found = false;
    for (const auto* kind : target.kinds) {
      if (selection_.with_related && space.empty() && !selection_.all_namespaces &&
          is_namespaced(*kind))
        throw Error(target.word + " is in a namespace",
                    "name that with --namespace, or add --all-namespaces", Exit::usage);
      if (target.name.empty()) {
        add_kind(*kind, space);
        continue;
      }
      for_each_object(*kind, space, copy_, [&](Json object) {
        if (string_in(object, "/metadata/name") != target.name) return;
        is_found = true;
        keep(*kind, std::move(object), Role::named);
      });
    }
    if (is_found || target.name.empty()) return;
    const auto& kind = *target.kinds.front();
    throw NotInBackup("the backup has no " + target.word +
                          (space.empty() || !is_namespaced(kind) ? "" : " in " + space),
                      "list what it has with `kcluster etcd objects BACKUP " + kind.title() +
                          "`; if it was deleted before this backup, " + kOlderBackup);
  }

  void add_everything() {
    const auto& space = selection_.space;
    if (selection_.with_related)
      add_target({{kind_of_type("namespaces")}, space, "namespace/" + space});
    add_all_kinds(space, selection_.with_related || !space.empty());
  }

  void add_all_kinds(const std::string& space, bool only_namespaced) {
    whole_spaces_.insert(space);
    Error error("the backup's copy cannot read all kinds of objects");
    std::vector<std::string> unreadable;
    for (const auto& kind : kinds_) {
      const auto is_left_out = [&](const ObjectTarget& each) {
        return each.name.empty() && std::ranges::count(each.kinds, &kind) > 0;
      };
      if (kind.title() == "events" || (only_namespaced && !is_namespaced(kind))) continue;
      const auto failure = try_each_object(
          kind, space, copy_, [&](Json object) { keep(kind, std::move(object), Role::included); });
      if (!failure || std::ranges::any_of(exclusions_, is_left_out)) continue;
      error.findings.push_back({Finding::Weight::error, kind.title(), "", failure->message, ""});
      unreadable.push_back(kind.title());
    }
    if (unreadable.empty()) return;
    error.remedy = "to go on without them, add: --exclude " + join(unreadable, ",");
    throw error;
  }

  bool is_in_whole_space(const SavedObject& saved) const {
    return !saved.space().empty() &&
           (whole_spaces_.contains("") || whole_spaces_.contains(saved.space()));
  }

  /// Nobody wants a namespace or a definition back empty.
  void add_contents() {
    for (std::size_t i = 0, count = objects_.size(); i < count; ++i) {
      auto& each = objects_[i];
      const bool is_space = each.kind() == "Namespace";
      if (!is_space && each.type() != kDefinitionType) continue;
      if (each.role == Role::named) require_whole(each.object);
      if (is_space) each.role = Role::included;  // a new annotation on it is no failure
      if (is_space && !whole_spaces_.contains("") && !whole_spaces_.contains(each.name()))
        add_all_kinds(each.name(), true);
      if (const auto* defined = kind_of_type(each.name()); !is_space && defined != nullptr)
        add_kind(*defined, selection_.space);
    }
  }

  /// Goes on without a kind that cannot be read, because the user has not asked for that.
  void search(const StoredKind& kind, const std::string& space,
              const std::function<void(Json object)>& take, const std::string& labels = "") {
    const auto failure = try_each_object(kind, space, copy_, take, labels);
    if (failure && warned_.insert(kind.title()).second)
      tell(sink_, {Event::Kind::warning, kind.title(),
                   "objects of this type may belong to the selected ones, but the backup's copy "
                   "cannot read them: " +
                       failure->message});
  }

  /// The objects that Helm has installed outside the namespace of their release.
  void add_releases() {
    std::set<std::pair<std::string, std::string>> releases;
    for (const auto& each : objects_)
      if (each.kind() == "Secret" && string_in(each.object, "/type") == "helm.sh/release.v1" &&
          (each.role == Role::named || is_in_whole_space(each)))
        releases.emplace(each.space(), string_in(each.object, "/metadata/labels/name"));
    if (releases.empty()) return;
    for (const auto& kind : kinds_) {
      const auto take = [&](Json object) {
        if (releases.contains({annotation_in(object, "meta.helm.sh/release-namespace"),
                               annotation_in(object, "meta.helm.sh/release-name")}))
          keep(kind, std::move(object), Role::included);
      };
      if (kind.title() != "events") search(kind, "", take, "app.kubernetes.io/managed-by=Helm");
    }
  }

  /// An owner in a namespace has all its objects there, and one outside may have them anywhere.
  void add_owned() {
    std::set<std::string> spaces, owners;
    for (const auto& each : objects_) {
      owners.insert(each.uid());
      if (each.kind() != "Namespace" && !is_in_whole_space(each)) spaces.insert(each.space());
    }
    if (spaces.empty()) return;
    const auto space = spaces.size() == 1 ? *spaces.begin() : "";
    std::vector<std::pair<const StoredKind*, Json>> owned;
    for (const auto& kind : kinds_)
      if (kind.title() != "events" && (space.empty() || is_namespaced(kind)))
        search(kind, space, [&](Json object) {
          if (!list_in(object, "/metadata/ownerReferences").empty())
            owned.emplace_back(&kind, std::move(object));
        });
    for (std::size_t before = 0; before != owners.size();) {
      before = owners.size();
      for (const auto& [kind, object] : owned)
        if (has_owner_in(object, owners) &&
            owners.insert(string_in(object, "/metadata/uid")).second)
          keep(*kind, object, Role::included);
    }
  }

  /// In rounds, because what is needed may need more, as a claim needs its volume.
  void add_needed() {
    for (std::size_t next = 0; next < objects_.size();) {
      std::map<std::string, std::set<std::pair<std::string, std::string>>> wanted;  // by type
      for (; next < objects_.size(); ++next) {
        const auto& each = objects_[next];
        if (is_made_by_controller(each)) continue;
        for (const auto& [type, name] : references_of(each))
          wanted[type].emplace(each.space(), name);
      }
      for (const auto& [type, names] : wanted)
        if (const auto* kind = kind_of_type(type)) add_needed_of(*kind, names);
    }
  }

  /// `wanted` has each name after the namespace of the object that needs it.
  void add_needed_of(const StoredKind& kind,
                     const std::set<std::pair<std::string, std::string>>& wanted) {
    std::set<std::pair<std::string, std::string>> missing;
    for (const auto& [space, name] : wanted)
      if (!is_namespaced(kind))
        missing.emplace("", name);
      else if (!whole_spaces_.contains("") && !whole_spaces_.contains(space))
        missing.emplace(space, name);
    if (missing.empty()) return;
    const auto& first = missing.begin()->first;
    search(kind, first == missing.rbegin()->first ? first : "", [&](Json object) {
      if (missing.contains(
              {string_in(object, "/metadata/namespace"), string_in(object, "/metadata/name")}))
        keep(kind, std::move(object), Role::needed);
    });
  }

  /// Somebody may have taken these rights away on purpose, so they are only suggested.
  void add_bindings() {
    std::set<std::pair<std::string, std::string>> accounts;
    for (const auto& each : objects_)
      if (each.kind() == "ServiceAccount") accounts.emplace(each.space(), each.name());
    const auto is_selected = [&](const Json& subject) {
      return string_in(subject, "/kind") == "ServiceAccount" &&
             accounts.contains({string_in(subject, "/namespace"), string_in(subject, "/name")});
    };
    for (const auto& kind : kinds_)
      if (!accounts.empty() && !kind.is_custom && kind.resource.kind.ends_with("RoleBinding"))
        search(kind, "", [&](Json binding) {
          if (std::ranges::any_of(list_in(binding, "/subjects"), is_selected))
            keep(kind, std::move(binding), Role::suggested);
        });
  }

  const ObjectSelection& selection_;
  const Client& copy_;
  const Tell& sink_;
  const std::vector<StoredKind> kinds_;
  std::vector<ObjectTarget> exclusions_;
  std::deque<SavedObject> objects_;
  std::map<std::string, std::size_t> indexes_;  ///< into objects_, by UID
  std::set<std::string> excluded_;              ///< UIDs
  std::set<std::string> whole_spaces_;          ///< all their objects are selected; "": all of them
  std::set<std::string> used_exclusions_, warned_;
};

}  // namespace

std::vector<SavedObject> select_objects(const ObjectSelection& selection, const Client& copy,
                                        const Tell& sink) {
  auto objects = Selector(selection, copy, sink).select();
  const auto gives_access = [](const SavedObject& each) {
    return (each.kind().ends_with("RoleBinding") && !credential_of(each.object).empty()) ||
           (each.kind() == "ConfigMap" && each.space() == "kube-system" &&
            each.name() == kAccessMap);
  };
  if (selection.with_related && std::erase_if(objects, gives_access) > 0)
    tell(sink, {Event::Kind::warning, "",
                "the bindings of kcluster's users are left out, because some may be revoked; "
                "`kcluster apply` creates the valid ones"});
  return objects;
}

}  // namespace kcluster
