#include "workflow/object_note.h"

#include "base/json_in.h"
#include "base/text.h"
#include "http/api_path.h"
#include "kube/client.h"
#include "pki/digest.h"
#include "workflow/undo_http.h"

namespace kcluster {
namespace {

constexpr const char* kUid = "/metadata/uid";
constexpr const char* kVersion = "/metadata/resourceVersion";
/// Written by controllers and by the server a moment after each change.
constexpr const char* kControllers[] = {"deployment.kubernetes.io/revision",
                                        "deprecated.daemonset.template.generation"};

using Reason = std::optional<std::string>;

Json compared(Json object) {
  object = own_words(std::move(object));
  // API servers up to v1.33 show it as null, and later ones leave it out.
  if (value_in(object, "/spec/template/metadata").is_object())
    object["spec"]["template"]["metadata"].erase("creationTimestamp");
  if (!value_in(object, "/metadata/annotations").is_object()) return object;
  auto& metadata = object["metadata"];
  for (const char* key : kControllers) metadata["annotations"].erase(key);
  if (metadata["annotations"].empty()) metadata.erase("annotations");
  return object;
}

std::string digest(const Json& object) { return hex(sha256(compared(object).dump())); }

/// Whether a request that was cut off did this: the object says all that was sent.
bool is_sent(const ObjectNote& note, const Json& now) {
  const auto body = compared(value_in(note.sent, "/body"));
  return value_in(body, "/metadata").is_object() && says_already(now, body);
}

bool same_cluster(const ObjectNote& note, const std::string& cluster) {
  return note.cluster && !note.cluster->empty() && *note.cluster == cluster;
}

Reason not_ours_to_create(const ObjectNote& note, const std::string& cluster) {
  const bool cut_off = string_in(note.sent, "/method") == "DELETE";
  if (!note.made.is_null() && !cut_off) return "it was deleted since";
  if (note.cluster && *note.cluster != cluster) return "it was deleted in another cluster";
  return std::nullopt;
}

/// An earlier kcluster noted no more than what it replaced: where that was nothing, the object may
/// be another cluster's.
Reason not_ours_by_old_note(const ObjectNote& note, const Json& now) {
  if (!note.before.is_null() && string_in(now, kUid) == string_in(note.before, kUid))
    return std::nullopt;
  return "there is no proof that this command created it";
}

}  // namespace

std::optional<ObjectNote> parse_object_note(const std::string& text) {
  const auto root = parse_json(text);
  ObjectNote note{string_in(root, "/path"), value_in(root, "/before")};
  if (!ApiPath::parse(note.path) || !root.contains("before")) return std::nullopt;
  if (root.contains("cluster")) note.cluster = string_in(root, "/cluster");
  note.sent = value_in(root, "/sent");
  note.made = value_in(root, "/made");
  note.deleted = value_in(root, "/deleted") == true;
  return note;
}

std::string object_note_text(const ObjectNote& note) {
  Json root{{"path", note.path}, {"before", note.before}};
  if (note.cluster) root["cluster"] = *note.cluster;
  if (!note.sent.is_null()) root["sent"] = note.sent;
  if (!note.made.is_null()) root["made"] = note.made;
  if (note.deleted) root["deleted"] = true;
  return root.dump() + "\n";
}

void note_request(ObjectNote& note, const Request& request) {
  note.sent = {{"method", request.method}};
  if (!request.body.empty() && request.method != "DELETE")
    note.sent["body"] = parse_json(request.body);
  if (note.sent.value("body", Json()).is_discarded()) note.sent.erase("body");
}

void note_answer(ObjectNote& note, const Request& request, const Response& answer) {
  note.sent = nullptr;
  note.deleted = request.method == "DELETE";
  note.made = nullptr;
  if (note.deleted) return;
  const auto object = parse_json(answer.body);
  note.made = {{"uid", string_in(object, kUid)},
               {"resourceVersion", string_in(object, kVersion)},
               {"digest", digest(object)}};
}

Json own_words(Json object) {
  if (!object.is_object()) return object;
  object.erase("status");
  if (object.contains("metadata"))
    for (const char* key :
         {"creationTimestamp", "generation", "managedFields", "resourceVersion", "uid", "selfLink"})
      object["metadata"].erase(key);
  return object;
}

bool alike(const Json& left, const Json& right) { return compared(left) == compared(right); }

Reason not_ours(const ObjectNote& note, const Json& now, const std::string& cluster) {
  if (now.is_null()) return not_ours_to_create(note, cluster);
  const auto uid = string_in(now, kUid);
  if (!note.made.is_null()) {
    if (string_in(note.made, "/uid") != uid) return "it is another object of that name";
    const bool same = string_in(note.made, "/resourceVersion") == string_in(now, kVersion) ||
                      string_in(note.made, "/digest") == digest(now);
    return same || is_sent(note, now) ? std::nullopt : Reason(kChangedSince);
  }
  if (!note.sent.is_null() && same_cluster(note, cluster) && is_sent(note, now) &&
      (note.before.is_null() || string_in(note.before, kUid) == uid))
    return std::nullopt;
  if (!note.cluster) return not_ours_by_old_note(note, now);
  return note.before.is_null() || note.deleted ? "it is another object of that name"
                                               : kChangedSince;
}

}  // namespace kcluster
