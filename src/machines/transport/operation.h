#pragma once
#include <optional>
#include <string_view>
#include <type_traits>

#include "base/json.h"

namespace kcluster::agent {

/// An operation of the agent, with the types that Remote::call() and the agent's handler must both
/// use. A feature declares its own in its agent_calls.h. `Out` is void if there is no result.
template <class In, class Out>
struct Operation {
  std::string_view name;
};

/// The request of an operation without arguments.
struct Nothing {};
inline void to_json(Json& json, const Nothing&) { json = Json::object(); }
inline void from_json(const Json&, Nothing&) {}

/// A result and its JSON. An empty optional is null.
template <class T>
struct Wire {
  static Json encode(const T& value) { return value; }
  static T decode(const Json& json) {
    if constexpr (std::is_same_v<T, Json>)
      return json;
    else
      return json.get<T>();
  }
};

template <class T>
struct Wire<std::optional<T>> {
  static Json encode(const std::optional<T>& value) { return value ? Json(*value) : Json(); }
  static std::optional<T> decode(const Json& json) {
    return json.is_null() ? std::nullopt : std::optional(json.get<T>());
  }
};

template <>
struct Wire<void> {
  static void decode(const Json&) {}
};

}  // namespace kcluster::agent
