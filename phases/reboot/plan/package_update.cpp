#include "phases/reboot/plan/package_update.h"

#include <algorithm>
#include <regex>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {
namespace {

using State = PackageUpdate::State;

PackageChange change_in(const std::vector<std::string>& words) {
  // One machine's words become the arguments of another's apt.
  const auto is_plain = [](const std::string& word) {
    return word == "-" ||
           (!word.empty() && word.front() != '-' &&
            word.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                   "0123456789.+~:-") == std::string::npos);
  };
  if (words.size() != 4 || !std::ranges::all_of(words, is_plain) || words[1] == "-")
    throw Error("its list of packages has an invalid line", "there: apt-get --simulate upgrade");
  return {words[1], words[2] == "-" ? "" : words[2], words[3]};
}

}  // namespace

bool PackageUpdate::needs_reboot() const {
  static const std::regex names(
      "linux-(image|modules|firmware).*|.*-microcode|libc6|libssl[0-9].*|systemd|udev|dbus|"
      "containerd.*|cri-o");
  return std::ranges::any_of(
      changes, [](const PackageChange& each) { return std::regex_match(each.name, names); });
}

std::vector<std::string> PackageUpdate::versions() const {
  std::vector<std::string> words;
  words.reserve(changes.size());
  for (const auto& each : changes) words.push_back(each.name + "=" + each.to);
  return words;
}

std::string PackageUpdate::text() const {
  std::vector<std::string> parts;
  parts.reserve(changes.size());
  for (const auto& [name, from, to] : changes)
    parts.push_back(from.empty() ? join(std::vector<std::string>{name, to, "(new)"}, " ")
                                 : join(std::vector<std::string>{name, from, "->", to}, " "));
  return join(parts, ", ");
}

PackageUpdate parse_package_update(const std::string& output) {
  const std::map<std::string, State> states{{"state none", State::none},
                                            {"state prepared", State::prepared},
                                            {"state installing", State::installing},
                                            {"state reverting", State::reverting}};
  PackageUpdate update;
  bool has_state = false;
  for (const auto& line : split(output, '\n')) {
    if (states.contains(line)) {
      update.state = states.at(line);
      has_state = true;
    }
    if (line.starts_with("change ")) update.changes.push_back(change_in(split(line, ' ')));
    if (line.starts_with("kept ")) update.kept.push_back(change_in(split(line, ' ')));
  }
  if (!has_state) throw Error("it has not listed its updates", "run the same command again");
  return update;
}

std::map<std::string, std::vector<std::string>> versions_to_follow(
    const std::vector<const SeenMachine*>& order, const PackageUpdates& updates) {
  // What an earlier run has downloaded is what its first machine has passed with.
  auto deciding = order;
  std::ranges::stable_partition(deciding, [&](const SeenMachine* each) {
    return updates.at(each->spec.name).state != State::none;
  });
  std::map<std::pair<std::string, std::string>, std::string> chosen;
  std::map<std::string, std::vector<std::string>> due;
  for (const auto* machine : deciding)
    for (const auto& each : updates.at(machine->spec.name).changes) {
      const auto& version =
          chosen.try_emplace({machine->facts->system, each.name}, each.to).first->second;
      if (version != each.to) due[machine->spec.name].push_back(each.name + "=" + version);
    }
  return due;
}

}  // namespace kcluster
