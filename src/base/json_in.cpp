#include "base/json_in.h"

#include <algorithm>
#include <charconv>

namespace kcluster {
namespace {

const Json* child_of(const Json& parent, std::string_view token) {
  if (parent.is_object()) {
    const auto found = parent.find(token);
    return found == parent.end() ? nullptr : &*found;
  }
  std::size_t index = 0;
  const auto [end, fault] = std::from_chars(token.data(), token.data() + token.size(), index);
  const bool is_index = fault == std::errc() && end == token.data() + token.size();
  return parent.is_array() && is_index && index < parent.size() ? &parent[index] : nullptr;
}

/// A json_pointer allocates each of its tokens, which is most of the work on a long list of Nodes.
/// So only a pointer with escapes becomes one. Its contains() throws nothing.
const Json* find_in(const Json& root, const std::string& pointer) {
  if (!pointer.starts_with('/') || pointer.find('~') != std::string::npos) {
    const Json::json_pointer at(pointer);
    return root.contains(at) ? &root.at(at) : nullptr;
  }
  const Json* found = &root;
  for (std::size_t slash = 0; found != nullptr && slash < pointer.size();) {
    const auto next = std::min(pointer.find('/', slash + 1), pointer.size());
    found = child_of(*found, std::string_view(pointer).substr(slash + 1, next - slash - 1));
    slash = next;
  }
  return found;
}

}  // namespace

std::string string_in(const Json& root, const std::string& pointer) {
  const Json* found = find_in(root, pointer);
  return found && found->is_string() ? found->get<std::string>() : std::string();
}

const Json& list_in(const Json& root, const std::string& pointer) {
  static const Json none = Json::array();
  const Json* found = find_in(root, pointer);
  return found && found->is_array() ? *found : none;
}

const Json& value_in(const Json& root, const std::string& pointer) {
  static const Json none;
  const Json* found = find_in(root, pointer);
  return found ? *found : none;
}

const Json* of_type(const Json& list, const std::string& type) {
  const auto found = std::find_if(
      list.begin(), list.end(), [&](const Json& item) { return string_in(item, "/type") == type; });
  return found == list.end() ? nullptr : &*found;
}

}  // namespace kcluster
