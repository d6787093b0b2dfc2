#pragma once
#include <mutex>
#include <random>
#include <string>

#include "base/json.h"

namespace kcluster::simulated {

/// Changes what the agent of one machine responds. `script` has that "machine", a merge patch for
/// its "facts", the "share" of its responses in which a part is replaced by one of "values", and a
/// "seed". Null: every machine is honest.
class Liar {
 public:
  explicit Liar(Json script);

  Json respond(const std::string& machine, const Json& request, Json response);

 private:
  void alter(Json& value);
  std::size_t draw(std::size_t choices) { return random_() % choices; }

  Json script_;
  std::mutex drawing_;
  std::mt19937 random_;
};

}  // namespace kcluster::simulated
