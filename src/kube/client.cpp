#include "kube/client.h"

#include <utility>

#include "base/error.h"
#include "base/json_in.h"
#include "http/api_path.h"
#include "kube/discovery.h"
#include "kube/pages.h"
#include "kube/refusal.h"
#include "kube/server_side.h"
#include "kube/webhooks.h"

namespace kcluster {
namespace {

constexpr int forbidden = 403, not_found = 404, conflict = 409, invalid = 422;
constexpr int conflicts_in_a_row =
    20;  // the kubelet and controllers write a node a few times a second

constexpr Millis kStartupLimit{15000};

/// A starting API server denies requests until it has read its RBAC rules, and with them /readyz.
bool is_starting(const Http& http) {
  const auto readiness = http.get("/readyz");
  return readiness.status == forbidden ||
         readiness.body.find("[-]informer-sync") != std::string::npos;
}

/// Runs once, or until it is no longer silent.
template <class Call>
void persist(const Http& http, const Patience& patience, const std::string& what,
             const Call& call) {
  if (patience.clock == nullptr) return call();
  std::optional<Time> give_up;  // where /readyz is denied for good, the refusal must come through
  const auto awaited = "the API server (" + what + ")";
  patience.clock->await(awaited, patience.limit, [&]() -> std::optional<std::string> {
    try {
      call();
      return std::nullopt;
    } catch (const Refusal& refusal) {
      if (refusal.status != forbidden) throw;
      if (is_starting(http)) {
        if (!give_up) give_up = patience.clock->now() + kStartupLimit;
        if (patience.clock->now() >= *give_up) throw;
        return "the API server is starting";
      }
    }
    // It may have finished starting after it denied the request, so only this answer counts.
    call();
    return std::nullopt;
  });
}

Json parse(const Response& response, const std::string& path) {
  // One object that a kubelet has nested too deeply must not hide the others of its list.
  auto body = parse_json(response.body, TooDeep::becomes_null);
  if (!body.is_object())
    throw Silence("the API server's response for " + path + " is not a JSON object",
                  "check that there is no proxy between this node and the API server");
  return body;
}

Response get_or_refuse(const Http& http, const std::string& path) {
  auto response = http.get(path);
  if (!response.ok() && response.status != not_found)
    refuse(response, "read " + path.substr(0, path.find('?')));
  return response;
}

ReadBody reader(const Http& http, const Patience& patience) {
  return [&](const std::string& path) {
    std::optional<ParsedBody> found;
    const auto subject = path.substr(0, path.find('?'));
    persist(http, patience, "reading " + subject, [&] {
      const auto response = get_or_refuse(http, path);
      if (response.ok()) found = ParsedBody{parse(response, subject), response.body.size()};
    });
    return found;
  };
}

Request request(const char* method, const std::string& path, const Json& object) {
  Request made{method, path, object.dump(), "application/json", Secrecy::open};
  if (object.value("kind", "") == "Secret") made.secrecy = Secrecy::secret;
  return made;
}

}  // namespace

Client::Client(std::shared_ptr<Http> http, Patience patience)
    : http_(std::move(http)), patience_(patience) {}

Response Client::get_once(const std::string& path) const { return get_or_refuse(*http_, path); }

std::optional<Json> Client::get(const std::string& path) const {
  const auto read = reader(*http_, patience_);
  const auto list = ApiPath::parse(path);
  if (list && list->name.empty() && !list->query.contains("limit"))
    return read_whole_list(*list, read);
  auto found = read(path);
  return found ? std::optional(std::move(found->value)) : std::nullopt;
}

std::optional<Json> Client::get_if_allowed(const std::string& path) const {
  try {
    return get(path);
  } catch (const Refusal& refusal) {
    if (refusal.status != forbidden) throw;
    return std::nullopt;
  }
}

std::vector<Json> Client::list(const std::string& path) const {
  auto found = get(path).value_or(Json::object());
  if (!found["items"].is_array()) return {};
  return std::move(found["items"].get_ref<Json::array_t&>());
}

std::optional<std::string> Client::for_each(const std::string& path,
                                            const std::function<void(const Json&)>& take) const {
  return for_each_item(ApiPath::parse(path).value(), reader(*http_, patience_), take);
}

Presence Client::look(const std::string& path) const {
  auto found = Presence::absent;
  try {
    persist(*http_, patience_, "reading " + path,
            [&] { found = get_once(path).ok() ? Presence::present : Presence::absent; });
  } catch (const Refusal& refusal) {
    if (refusal.status != forbidden) throw;
    return Presence::forbidden;
  }
  return found;
}

/// A webhook's refusal names the webhook alone; where it comes from is looked up, as reading asks
/// no webhook.
void Client::refuse_write(const Response& response, const std::string& doing) const {
  const auto hook = find_blamed_webhook(Client(http_), response);
  if (!hook) refuse(response, doing);
  refuse(response, doing, *hook);
}

/// Conflicts and the 422 of a service's taken address are answers for the caller to judge.
Response Client::create(const Json& object) {
  const auto resource = resource_of(object);
  const auto space = object["metadata"].value("namespace", "");
  auto response = http_->send(request("POST", collection_path(resource, space), object));
  if (!response.ok() && response.status != conflict && response.status != invalid)
    refuse_write(response, "create " + object_title(object));
  return response;
}

bool Client::create_or_update(const Json& object) {
  bool changed = false;
  const auto path = path_of(object);
  persist(*http_, patience_, "writing " + object_title(object), [&] {
    const auto response = create(object);
    if (response.ok()) return void(changed = true);
    if (response.status == invalid && get_once(path).status == not_found)
      refuse_write(response, "create " + object_title(object));
    changed = update(path, object);
  });
  return changed;
}

bool Client::update(const std::string& path, const Json& object) {
  for (int attempt = 0; attempt < conflicts_in_a_row; ++attempt) {
    const auto response = get_once(path);
    if (!response.ok()) break;  // deleted in between: created by the next attempt
    const auto live = parse(response, path);
    if (says_already(live, object)) return false;
    auto next = object;
    next["metadata"]["resourceVersion"] = string_in(live, "/metadata/resourceVersion");
    const auto put = http_->send(request("PUT", path, next));
    if (put.ok()) return true;
    if (put.status != conflict) refuse_write(put, "update " + object_title(object));
  }
  throw Silence("cannot update " + object_title(object) + ": too many update conflicts",
                "check what else updates it, then run the same command again");
}

bool Client::create_or_keep(const Json& object) {
  bool changed = false;
  const auto path = path_of(object);
  persist(*http_, patience_, "writing " + object_title(object), [&] {
    const auto response = create(object);
    if (response.status == invalid && get_once(path).status == not_found)
      refuse_write(response, "create " + object_title(object));
    changed = response.ok();
  });
  return changed;
}

bool Client::change(const std::string& path, const Change& change) {
  bool changed = false;
  persist(*http_, patience_, "changing " + path, [&] { changed = change_once(path, change); });
  return changed;
}

bool Client::change_once(const std::string& path, const Change& change) {
  for (int attempt = 0; attempt < conflicts_in_a_row; ++attempt) {
    const auto response = http_->get(path);
    if (!response.ok()) refuse(response, "read " + path);
    const auto live = parse(response, path);
    auto next = live;
    change(next);
    if (next == live) return false;
    const auto put = http_->send(request("PUT", path, next));
    if (put.ok()) return true;
    if (put.status != conflict) refuse_write(put, "update " + object_title(live));
  }
  throw Silence("cannot update " + path + ": too many update conflicts",
                "check what else updates it, then run the same command again");
}

bool Client::rewrite(const std::string& path) {
  bool found = false;
  persist(*http_, patience_, "rewriting " + path, [&] { found = rewrite_once(path); });
  return found;
}

bool Client::rewrite_once(const std::string& path) {
  for (int attempt = 0; attempt < conflicts_in_a_row; ++attempt) {
    const auto response = get_once(path);
    if (!response.ok()) return false;
    const auto live = parse(response, path);
    const auto put = http_->send(request("PUT", path, live));
    if (put.ok()) return true;
    if (put.status == not_found) return false;
    if (put.status != conflict) refuse_write(put, "update " + object_title(live));
  }
  throw Silence("cannot rewrite " + path + ": too many update conflicts",
                "check what else updates it, then run the same command again");
}

void Client::apply(const Json& object, const std::string& manager) {
  persist(*http_, patience_, "applying " + object_title(object), [&] {
    const auto response = http_->send(apply_request(path_of(object), object, manager));
    if (!response.ok())
      refuse_write(readable_refusal(response, object), "apply " + object_title(object));
  });
}

Response Client::post(const std::string& path, const Json& body) {
  return http_->send(request("POST", path, body));
}

bool Client::remove(const std::string& path) {
  bool changed = false;
  persist(*http_, patience_, "deleting " + path, [&] {
    const auto response = http_->send({"DELETE", path, "", "application/json", Secrecy::open});
    changed = response.ok();
    if (!changed && response.status != not_found) refuse_write(response, "delete " + path);
  });
  return changed;
}

std::string Client::path_of(const Json& object) const {
  return object_path(resource_of(object), object);
}

std::optional<Resource> Client::find_resource(const std::string& version,
                                              const std::string& kind) const {
  if (auto known = known_resource(version, kind)) return known;
  const auto response = get_once(group_path(version));
  if (!response.ok()) return std::nullopt;
  return resource_in(parse(response, version), version, kind);
}

Resource Client::resource_of(const Json& object) const {
  const auto version = object.value("apiVersion", ""), kind = object.value("kind", "");
  if (auto found = find_resource(version, kind)) return *found;
  throw Refusal(not_found, "NotFound", "the cluster has no kind " + kind + " of " + version,
                "apply its CustomResourceDefinition first, or correct apiVersion and kind");
}

bool Client::knows(const std::string& api_version, const std::string& kind) const {
  bool known = false;
  persist(*http_, patience_, "looking up the kind " + kind,
          [&] { known = find_resource(api_version, kind).has_value(); });
  return known;
}

}  // namespace kcluster
