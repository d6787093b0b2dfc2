#include "workflow/undo_http.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json.h"
#include "base/json_in.h"
#include "host/before_image_file.h"
#include "http/api_path.h"
#include "workflow/object_note.h"

namespace kcluster {
namespace {

constexpr int kTrials = 5;  // of a change that others change as well
constexpr const char* kSystem = "/api/v1/namespaces/kube-system";

/// The object that a request changes; nullopt: it keeps nothing.
std::optional<std::string> object_of(const Request& request) {
  auto path = ApiPath::parse(request.path);
  // A Lease that was put back would be taken from whoever holds it by then.
  if (!path || !path->subresource.empty() || path->resource == "leases") return std::nullopt;
  if (path->name.empty())
    path->name = string_in(parse_json(request.body), "/metadata/name");
  return path->name.empty() ? std::nullopt : std::optional(path->object());
}

[[noreturn]] void refused(const std::string& path, const Response& answer) {
  const auto said = string_in(parse_json(answer.body), "/message");
  throw Error("the API server answers " + std::to_string(answer.status) + " for " + path +
                  (said.empty() ? "" : ": " + said),
              "check its health: kcluster status");
}

/// The object as JSON; null: there is none.
Json look(const std::string& path, const Http& api) {
  const auto answer = api.get(path);
  if (answer.status == 404) return nullptr;
  if (!answer.ok()) refused(path, answer);
  return require_json(answer.body, "the API server's response");
}

/// "": who asks may not see it.
std::string cluster_of(const Http& api) {
  const auto answer = api.get(kSystem);
  return answer.ok() ? string_in(parse_json(answer.body), "/metadata/uid") : "";
}

void write_note(const ObjectNote& note, const Path& place, Files& files) {
  files.write(place, object_note_text(note), {0600, Secrecy::secret});
}

ObjectNote read_note(const Path& place, const Files& files) {
  if (auto note = parse_object_note(files.read(place).value_or(""))) return *note;
  throw Error(place.string() + " does not name its object",
              "check the objects it names, correct them by hand, then remove the file");
}

/// What has changed since it was looked at is refused by the server.
Request request_for(const ObjectNote& note, const Json& now) {
  const Json same{{"uid", string_in(now, "/metadata/uid")},
                  {"resourceVersion", string_in(now, "/metadata/resourceVersion")}};
  if (note.before.is_null()) {
    const Json options{{"kind", "DeleteOptions"}, {"apiVersion", "v1"}, {"preconditions", same}};
    return {"DELETE", note.path, options.dump()};
  }
  Json body = own_words(note.before);
  if (now.is_null())
    return {"POST", ApiPath::parse(note.path)->collection(), body.dump(), "application/json",
            Secrecy::secret};
  body["metadata"].update(same);
  return {"PUT", note.path, body.dump(), "application/json", Secrecy::secret};
}

/// Why it is left as it is; nullopt: it is as it was.
std::optional<std::string> put_back_one(const ObjectNote& note, const std::string& cluster,
                                        Http& api) {
  for (int trial = 1;; ++trial) {
    const auto now = look(note.path, api);
    if (alike(now, note.before)) return std::nullopt;
    if (auto why = not_ours(note, now, cluster)) return why;
    const auto answer = api.send(request_for(note, now));
    if (answer.ok() || (note.before.is_null() && answer.status == 404)) return std::nullopt;
    if (answer.status != 409 || trial == kTrials) refused(note.path, answer);
  }
}

LeftObject left(const std::string& object, std::string why) {
  const auto path = *ApiPath::parse(object);
  const auto group = path.api_version().find('/');
  const auto kind =
      path.resource + (group == std::string::npos ? "" : "." + path.api_version().substr(0, group));
  const auto& space = path.namespace_;
  return {fmt::format("{} {}{}{}", path.resource, space, space.empty() ? "" : "/", path.name),
          std::move(why),
          fmt::format("kubectl {}{}get {} {} -o yaml", space.empty() ? "" : "-n " + space,
                      space.empty() ? "" : " ", kind, path.name)};
}

}  // namespace

Response UndoHttp::send(const Request& request) {
  const auto object = request.method == "GET" ? std::nullopt : object_of(request);
  if (!object) return below_->send(request);
  const Path place = folder_ / note_name(*object);
  const auto now = look(*object, *below_);
  // what exists is not created: the answer is a conflict, and most objects are asked for so
  if (request.method == "POST" && !now.is_null()) return below_->send(request);
  const auto earlier = files_.look(place)
                           ? read_note(place, files_)
                           : ObjectNote{*object, now, cluster_of(*below_), {}, {}, false};
  if (!files_.look(folder_)) files_.make_dir(folder_, 0700);
  auto note = earlier;
  note_request(note, request);
  write_note(note, place, files_);
  const auto answer = below_->send(request);
  if (answer.ok())
    note_answer(note, request, answer);
  else
    note = earlier;
  write_note(note, place, files_);
  return answer;
}

std::vector<LeftObject> put_back_objects(const Files& files, const Path& folder, Http& api,
                                         const std::vector<std::string>& last) {
  std::vector<LeftObject> all;
  const auto cluster = cluster_of(api);
  auto names = files.list(folder).value_or(std::vector<std::string>{});
  // a write that was cut off: nothing was sent yet
  std::erase_if(names, [](const std::string& name) { return name.starts_with('.'); });
  for (const auto& resource : last)
    std::ranges::stable_partition(names, [&](const std::string& name) {
      const auto note = parse_object_note(files.read(folder / name).value_or(""));
      return !note || ApiPath::parse(note->path)->resource != resource;
    });
  for (const auto& name : names) {
    const auto note = read_note(folder / name, files);
    if (auto why = put_back_one(note, cluster, api))
      all.push_back(left(note.path, std::move(*why)));
  }
  return all;
}

}  // namespace kcluster
