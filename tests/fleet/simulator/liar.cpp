#include "tests/fleet/simulator/liar.h"

#include <iterator>

#include "base/json_in.h"

namespace kcluster::simulated {

Liar::Liar(Json script)
    : script_(script.is_null() ? Json::object() : std::move(script)),
      random_(script_.value("seed", 0U)) {}

Json Liar::respond(const std::string& machine, const Json& request, Json response) {
  constexpr std::size_t kPercent = 100;
  if (machine != string_in(script_, "/machine") || !response.contains("result")) return response;
  auto& result = response["result"];
  if (request.at("op") == "facts") result.merge_patch(script_.value("facts", Json::object()));
  const std::lock_guard held(drawing_);
  if (static_cast<double>(draw(kPercent)) < script_.value("share", 0.0) * kPercent) alter(result);
  return response;
}

const Json* Liar::pretended(const Json& call) const {
  return value_in(script_, "/call") == call ? &script_.at("response") : nullptr;
}

/// It goes deep, also into the JSON that a command has printed.
void Liar::alter(Json& value) {
  constexpr std::size_t kOneStopIn = 8;
  if (auto printed = parse_json(string_in(value, "/out")); printed.is_object()) {
    alter(printed);
    value["out"] = printed.dump();
  } else if (value.is_structured() && !value.empty() && draw(kOneStopIn) != 0) {
    alter(*std::next(value.begin(), static_cast<std::ptrdiff_t>(draw(value.size()))));
  } else {
    value = script_.at("values").at(draw(script_.at("values").size()));
  }
}

}  // namespace kcluster::simulated
