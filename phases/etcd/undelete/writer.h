#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/error.h"
#include "base/json.h"
#include "http/http.h"

namespace kcluster {

/// The API server could not call an admission webhook.
class WebhookIsDown : public Silence {
 public:
  WebhookIsDown(const Silence& cause, std::string service_)
      : Silence(cause), service(std::move(service_)) {}

  std::string service;  ///< "NAMESPACE/NAME", or a URL
};

/// Writes objects for an undelete, from any thread. Unlike Client, it tries each request once,
/// looks up no kind, and returns what the server has stored. Throws Refusal, Silence and
/// WebhookIsDown.
class ObjectWriter {
 public:
  explicit ObjectWriter(std::shared_ptr<Http> http) : http_(std::move(http)) {}

  std::optional<Json> read(const std::string& path) const;
  /// nullopt: an object of that name exists. The server refuses a field that it would drop.
  std::optional<Json> create(const std::string& path, const Json& object,
                             const std::string& manager) const;
  /// Starts from `live`, and reads the object again after a conflict.
  Json update(const std::string& path, Json live, const std::function<void(Json&)>& change,
              const std::string& subresource = "") const;
  /// Only that very object, not a successor of the same name.
  void remove(const std::string& path, const Json& live) const;

 private:
  [[noreturn]] void refuse_write(const Response& response, const std::string& doing) const;

  std::shared_ptr<Http> http_;
};

}  // namespace kcluster
