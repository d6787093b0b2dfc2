#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "http/memory_http.h"

namespace kcluster {

/// A list's path as its caller wrote it, before Client added the size of a page.
inline std::string without_limit(const std::string& path) {
  const auto limit = path.rfind("limit=");
  const bool is_last = limit != path.npos && path.find('&', limit) == path.npos;
  return is_last ? path.substr(0, limit - 1) : path;
}

/// An API server in memory that gives out scripted answers before its own.
class FakeApi : public MemoryHttp {
 public:
  mutable std::deque<Response> scripted;  ///< to the next requests, of any method
  std::map<std::string, int> refused;     ///< GETs of these paths get this status, with any limit

  Response get(const std::string& path) const override {
    if (auto answer = next()) return *answer;
    for (const auto& form : {path, without_limit(path)})
      if (refused.count(form)) return status(refused.at(form), "Refused", "no");
    return MemoryHttp::get(path);
  }
  Response send(const Request& request) override {
    if (auto answer = next()) return *answer;
    return MemoryHttp::send(request);
  }

  /// Paths of what was created, changed or deleted, with the method before.
  std::vector<std::string> changes() const {
    std::vector<std::string> made;
    for (const auto& each : sent())
      if (each.changed) made.push_back(each.request.method + " " + each.request.path);
    return made;
  }

  /// A Status as the API server answers with.
  static Response status(int code, const std::string& reason, const std::string& message,
                         const std::string& about = "") {
    const Json body = {{"kind", "Status"},
                       {"reason", reason},
                       {"message", message},
                       {"details", {{"kind", about}}}};
    return {code, body.dump(), {}};
  }

 private:
  std::optional<Response> next() const {
    if (scripted.empty()) return std::nullopt;
    auto answer = scripted.front();
    scripted.pop_front();
    return answer;
  }
};

}  // namespace kcluster
