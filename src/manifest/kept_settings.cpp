#include "manifest/kept_settings.h"

#include <algorithm>

#include "base/json_in.h"

namespace kcluster {
namespace {

/// Annotations that the cluster itself keeps.
constexpr const char* kQuiet[] = {"deployment.kubernetes.io/", "deprecated.daemonset.",
                                  "kubectl.kubernetes.io/", "kcluster/"};
/// Where kubeadm's images have come from by default.
constexpr const char* kUsualRegistries[] = {"registry.k8s.io/", "k8s.gcr.io/"};
constexpr const char* kListsByName[] = {"containers", "initContainers", "volumes",
                                        "env",        "ports",          "imagePullSecrets"};

/// What the API server fills in. A value that is missing here is only reported as kept.
bool is_servers_default(const std::string& key, const Json& value) {
  static const Json defaults = Json::parse(R"({
    "revisionHistoryLimit": [10], "progressDeadlineSeconds": [600], "maxSurge": ["25%", 0],
    "maxUnavailable": [1], "restartPolicy": ["Always"], "schedulerName": ["default-scheduler"],
    "dnsPolicy": ["ClusterFirst"], "terminationGracePeriodSeconds": [30],
    "terminationMessagePath": ["/dev/termination-log"], "terminationMessagePolicy": ["File"],
    "periodSeconds": [10], "timeoutSeconds": [1], "successThreshold": [1], "failureThreshold": [3],
    "defaultMode": [420], "apiVersion": ["v1"], "type": ["", "ClusterIP"],
    "sessionAffinity": ["None"], "internalTrafficPolicy": ["Cluster"],
    "ipFamilyPolicy": ["SingleStack"], "serviceAccount": null, "clusterIPs": null,
    "ipFamilies": null})");
  if (std::ranges::any_of(kQuiet, [&](const char* start) { return key.starts_with(start); }))
    return true;
  const auto known = defaults.find(key);
  if (known == defaults.end()) return false;
  return known->is_null() || std::find(known->begin(), known->end(), value) != known->end();
}

/// An argument with its value, which may be a word of its own: -conf /etc/coredns/Corefile.
struct Argument {
  std::string name;
  std::vector<Json> words;
};

std::vector<Argument> arguments(const Json& words) {
  std::vector<Argument> all;
  for (const auto& word : words) {
    const auto text = word.is_string() ? word.get<std::string>() : "";
    const bool named = text.starts_with('-');
    const bool value = !named && !all.empty() && all.back().words.size() == 1 &&
                       all.back().name.starts_with('-') &&
                       all.back().words.front() == Json(all.back().name);
    if (value)
      all.back().words.push_back(word);
    else
      all.push_back({text.substr(0, text.find('=')), {word}});
  }
  return all;
}

bool is_usual(const std::string& image) {
  return std::any_of(std::begin(kUsualRegistries), std::end(kUsualRegistries),
                     [&](const char* registry) { return image.starts_with(registry); });
}

struct ImageName {
  std::string repository, tag;  ///< tag: with its colon
};

/// A digest is of one version alone.
ImageName image_name(const std::string& image) {
  const auto name = image.substr(0, image.find('@'));
  const auto colon = name.rfind(':');
  if (colon == name.npos || name.find('/', colon) != name.npos) return {name, ""};
  return {name.substr(0, colon), name.substr(colon)};
}

/// The same place in each form of the object; null where a form has nothing there.
template <class Pick>
AddonVersions inside(const AddonVersions& outer, const Pick& pick) {
  AddonVersions inner{{}, pick(outer.live), pick(outer.made), pick(outer.patched)};
  for (const auto& each : outer.former) inner.former.push_back(pick(each));
  return inner;
}

/// Without the levels that nearly every place has.
std::string place_in(const std::string& outer, const std::string& key) {
  const auto place = outer.empty() ? key : outer + "." + key;
  return place == "spec" || place == "template.spec" ? "" : place;
}

class Merge {
 public:
  /// null: the new object has nothing there.
  Json value(const AddonVersions& at, const std::string& key, const std::string& place) {
    const auto is_absent = [](const Json& each) { return each.is_null(); };
    if (at.live.is_null()) {
      const bool removed = !at.former.empty() && std::ranges::none_of(at.former, is_absent);
      if (!removed || at.patched != at.made || at.made.is_null()) return at.patched;
      return kept(nullptr, place + " (removed)");
    }
    if (std::ranges::count(at.former, at.live) > 0 || at.live == at.patched) return at.patched;
    if (at.patched.is_null() && !at.made.is_null()) return nullptr;  // a patch removes it
    if (at.live.is_object()) return object(at, place);
    if (key == "volumeMounts") return list(at, "/mountPath", place);
    if (std::ranges::count(kListsByName, key) > 0) return list(at, "/name", place);
    if (key == "command" || key == "args") return words(at);
    if (at.patched != at.made) return at.patched;
    if (key == "image") return image(at);
    if (std::ranges::all_of(at.former, is_absent) && is_servers_default(key, at.live))
      return at.patched.is_null() ? at.live : at.patched;
    return kept(at.live, place);
  }

  std::vector<std::string> lines;

 private:
  Json kept(Json value, const std::string& words) {
    lines.push_back(words);
    return value;
  }

  Json object(const AddonVersions& at, const std::string& place) {
    Json keys = at.patched.is_object() ? at.patched : Json::object();
    keys.update(at.live);
    Json merged = Json::object();
    for (const auto& entry : keys.items()) {
      const auto& key = entry.key();
      const auto pick = [&](const Json& each) {
        return each.is_object() ? each.value(key, Json()) : Json();
      };
      if (auto next = value(inside(at, pick), key, place_in(place, key)); !next.is_null())
        merged[key] = std::move(next);
    }
    return merged;
  }

  /// The new version's elements come first, and with them the addon's own container.
  Json list(const AddonVersions& at, const std::string& id, const std::string& place) {
    std::vector<std::string> names;
    for (const auto* elements : {&at.made, &at.patched, &at.live})
      for (const auto& element : *elements)
        if (const auto name = string_in(element, id); std::ranges::count(names, name) == 0)
          names.push_back(name);
    Json merged = Json::array();
    for (const auto& name : names) {
      const auto pick = [&](const Json& elements) {
        const auto found = std::find_if(elements.begin(), elements.end(), [&](const Json& each) {
          return string_in(each, id) == name;
        });
        return found == elements.end() ? Json() : *found;
      };
      if (auto next = element(inside(at, pick), name, place); !next.is_null())
        merged.push_back(std::move(next));
    }
    return merged;
  }

  Json element(const AddonVersions& at, const std::string& name, const std::string& place) {
    const auto is_absent = [](const Json& each) { return each.is_null(); };
    if (at.made.is_null() && at.patched.is_null() && std::ranges::all_of(at.former, is_absent))
      return kept(at.live, place + " " + name);
    if (place != "containers") return value(at, "", place + " " + name);
    return at.live.is_null() ? at.patched : value(at, "", at.made.is_null() ? name : "");
  }

  /// Those that were added or have another value; the program is that of the new version.
  Json words(const AddonVersions& at) {
    auto all = arguments(at.patched);
    for (auto& argument : arguments(at.live)) {
      if (!argument.name.starts_with('-')) continue;
      const auto same = std::ranges::find(all, argument.name, &Argument::name);
      if (same != all.end() && same->words == argument.words) continue;
      lines.push_back("argument " + argument.name);
      if (same == all.end())
        all.push_back(std::move(argument));
      else
        *same = std::move(argument);
    }
    Json merged = Json::array();
    for (const auto& argument : all)
      for (const auto& word : argument.words) merged.push_back(word);
    return merged.empty() ? at.patched : merged;
  }

  /// A repository in the cluster's configuration counts more than one in the object.
  Json image(const AddonVersions& at) {
    const auto now = string_in(at.live, ""), next = string_in(at.patched, "");
    if (is_usual(now) || !is_usual(next)) return at.patched;
    const auto name = image_name(now).repository + image_name(next).tag;
    return kept(name, "image repository of " + name);
  }
};

}  // namespace

KeptSettings keep_settings(const AddonVersions& versions) {
  auto wanted = versions;
  auto& live = wanted.live;
  Json metadata = value_in(versions.patched, "/metadata");
  for (const auto* key : {"labels", "annotations"}) {
    metadata.erase(key);
    if (const auto& own = value_in(live, std::string("/metadata/") + key); own.is_object())
      metadata[key] = own;
  }
  live["metadata"] = metadata;
  live.erase("status");
  if (live.contains("subjects"))  // the API server derives it from the kind
    for (auto& subject : live["subjects"]) subject.erase("apiGroup");
  for (const auto* key : {"apiVersion", "kind"}) live[key] = versions.patched.at(key);
  Merge merge;
  auto object = merge.value(wanted, "", "");
  return {std::move(object), std::move(merge.lines)};
}

}  // namespace kcluster
