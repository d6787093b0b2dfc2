#include "kube/pod_command.h"

namespace kcluster {
namespace {

void append_texts(const Json& object, const char* key, std::vector<std::string>& texts) {
  const auto list = object.find(key);
  if (list == object.end() || !list->is_array()) return;
  for (const auto& item : *list)
    if (item.is_string()) texts.push_back(item.get<std::string>());
}

}  // namespace

std::optional<std::vector<std::string>> pod_command(const Json& pod, const std::string& container) {
  const Json::json_pointer containers("/spec/containers");
  if (!pod.contains(containers) || !pod.at(containers).is_array()) return std::nullopt;
  for (const auto& each : pod.at(containers)) {
    if (!each.is_object() || each.value("name", Json("")) != container) continue;
    std::vector<std::string> command;
    append_texts(each, "command", command);
    append_texts(each, "args", command);
    return command;
  }
  return std::nullopt;
}

std::vector<Flag> flags_of(const std::vector<std::string>& command) {
  std::vector<Flag> flags;
  for (auto word = command.begin(); word != command.end(); ++word) {
    if (!word->starts_with("--")) continue;
    const auto next = std::next(word);
    if (const auto equals = word->find('='); equals != word->npos)
      flags.push_back({word->substr(2, equals - 2), word->substr(equals + 1)});
    else if (next != command.end() && !next->starts_with('-'))
      flags.push_back({word->substr(2), *next});
  }
  return flags;
}

std::optional<std::string> flag_value(const std::vector<std::string>& command,
                                      const std::string& name) {
  std::optional<std::string> value;
  for (auto& flag : flags_of(command))
    if (flag.name == name) value = std::move(flag.value);
  return value;
}

}  // namespace kcluster
