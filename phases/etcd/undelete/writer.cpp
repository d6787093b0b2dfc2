#include "phases/etcd/undelete/writer.h"

#include "base/json_in.h"
#include "base/text.h"
#include "kube/client.h"
#include "kube/refusal.h"
#include "kube/webhooks.h"

namespace kcluster {
namespace {

constexpr int kNotFound = 404, kConflict = 409, kInvalid = 422;
constexpr int kConflictsInARow = 20;
constexpr const char* kStrict = "?fieldValidation=Strict";

Request write_request(const char* method, const std::string& path, const Json& object) {
  const bool is_secret = string_in(object, "/kind") == "Secret";
  return {method, path, object.dump(), "application/json",
          is_secret ? Secrecy::secret : Secrecy::open};
}

Json stored_object(const Response& response) {
  return require_json(response.body, "the API server's response");
}

}  // namespace

void ObjectWriter::refuse_write(const Response& response, const std::string& doing) const {
  const auto hook = find_blamed_webhook(Client(http_), response);
  if (!hook) refuse(response, doing);
  try {
    refuse(response, doing, *hook);
  } catch (const Silence& silence) {
    throw WebhookIsDown(silence, hook->service);
  }
}

std::optional<Json> ObjectWriter::read(const std::string& path) const {
  return Client(http_).get(path);
}

std::optional<Json> ObjectWriter::create(const std::string& path, const Json& object,
                                         const std::string& manager) const {
  const auto collection = path.substr(0, path.rfind('/'));
  const auto query = kStrict + ("&fieldManager=" + percent_encoded(manager));
  const auto response = http_->send(write_request("POST", collection + query, object));
  if (response.ok()) return stored_object(response);
  // A Service that exists is refused for its taken address, before its name is looked at.
  if (response.status == kConflict || (response.status == kInvalid && read(path)))
    return std::nullopt;
  refuse_write(response, "create it");
}

Json ObjectWriter::update(const std::string& path, Json live,
                          const std::function<void(Json&)>& change,
                          const std::string& subresource) const {
  for (int conflicts = 0; conflicts < kConflictsInARow; ++conflicts) {
    auto next = live;
    change(next);
    if (next == live) return live;
    const auto response = http_->send(write_request("PUT", path + subresource + kStrict, next));
    if (response.ok()) return stored_object(response);
    if (response.status != kConflict) refuse_write(response, "update it");
    auto again = read(path);
    if (!again) throw Silence("it was deleted during its update");
    live = *std::move(again);
  }
  throw Silence("cannot update it: too many update conflicts", "check what else updates it");
}

void ObjectWriter::remove(const std::string& path, const Json& live) const {
  const Json options{{"preconditions", {{"uid", string_in(live, "/metadata/uid")}}}};
  const auto response = http_->send(write_request("DELETE", path, options));
  if (!response.ok() && response.status != kNotFound && response.status != kConflict)
    refuse_write(response, "delete " + path);
}

}  // namespace kcluster
