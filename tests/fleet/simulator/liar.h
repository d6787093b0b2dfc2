#pragma once
#include <mutex>
#include <random>
#include <string>

#include "base/json.h"

namespace kcluster::simulated {

/// Changes what the agent of one machine responds. `script` has that "machine", a merge patch for
/// its "facts", the "share" of its responses in which a part is replaced by one of "values", and a
/// "seed". With a "call" and a "response" instead, that call does nothing and gets this response.
/// With "records", the run's log has all responses. Null: every machine is honest.
class Liar {
 public:
  explicit Liar(Json script);

  Json respond(const std::string& machine, const Json& request, Json response);
  /// nullptr: the machine carries that call out.
  const Json* pretended(const Json& call) const;
  bool records() const { return script_.contains("records"); }

 private:
  void alter(Json& value);
  std::size_t draw(std::size_t choices) { return random_() % choices; }

  Json script_;
  std::mutex drawing_;
  std::mt19937 random_;
};

}  // namespace kcluster::simulated
