#pragma once
#include <exception>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <variant>

#include "base/error.h"

namespace kcluster {

/// The result of a function, or why it has none.
template <class T>
struct Attempt {
  std::optional<T> value;
  std::string why;
  bool silence = false;  ///< no response came, as Silence says
  explicit operator bool() const { return value.has_value(); }
  const T& operator*() const { return *value; }
  const T* operator->() const { return &*value; }
};

/// Whether only a mistake in kcluster can have thrown it, whatever the input was.
inline bool is_programming_error(const std::exception& error) {
  return dynamic_cast<const std::logic_error*>(&error) != nullptr ||
         dynamic_cast<const std::bad_optional_access*>(&error) != nullptr ||
         dynamic_cast<const std::bad_variant_access*>(&error) != nullptr ||
         dynamic_cast<const std::bad_function_call*>(&error) != nullptr;
}

/// Calls the function, and returns its failure instead of throwing it. An interruption and a
/// programming error are still thrown. A function without a result gives Attempt<std::monostate>.
template <class Function>
auto attempt(Function&& function) {
  using Returned = std::decay_t<std::invoke_result_t<Function>>;
  using Attempted = Attempt<std::conditional_t<std::is_void_v<Returned>, std::monostate, Returned>>;
  try {
    if constexpr (std::is_void_v<Returned>) {
      function();
      return Attempted{std::monostate(), {}, false};
    } else {
      return Attempted{function(), {}, false};
    }
  } catch (const Interrupted&) {
    throw;
  } catch (const Silence& silence) {
    return Attempted{std::nullopt, silence.what(), true};
  } catch (const std::exception& error) {
    if (is_programming_error(error)) throw;
    return Attempted{std::nullopt, error.what(), false};
  }
}

/// For a value that depends on input, where optional::value() would claim a programming error.
/// Throws Error with `missing` if there is none.
template <class T>
T required(std::optional<T> value, const std::string& missing) {
  if (!value) throw Error(missing);
  return *std::move(value);
}

}  // namespace kcluster
