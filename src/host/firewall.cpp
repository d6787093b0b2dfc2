#include "host/firewall.h"

#include <algorithm>
#include <charconv>

#include "base/attempt.h"
#include "base/text.h"

namespace kcluster {
namespace {

/// Of "[PACKETS:BYTES]".
std::uint64_t packets_in(const std::string& counters) {
  std::uint64_t packets = 0;
  if (!counters.empty())
    std::from_chars(counters.data() + 1, counters.data() + counters.size(), packets);
  return packets;
}

}  // namespace

std::vector<FilterRule> read_filter_rules(const std::string& tool, const System& system) {
  const auto saved = attempt([&] { return system.ask({tool + "-save", "-c", "-t", "filter"}); });
  std::vector<FilterRule> rules;
  for (const auto& line : split(saved && saved->exit == 0 ? saved->out : "", '\n')) {
    const auto words = split(line, ' ');
    if (words.size() < 3) continue;
    if (line.starts_with(':') && words[1] != "-") {
      const auto chain = words[0].substr(1);
      rules.push_back({chain, words[1], "-P " + chain + " " + words[1], packets_in(words[2])});
    } else if (words[1] == "-A") {
      const auto jump = std::find(words.rbegin(), words.rend(), "-j");
      const auto target = jump == words.rend() || jump == words.rbegin() ? "" : *jump.base();
      rules.push_back({words[2], target, line.substr(words[0].size() + 1), packets_in(words[0])});
    }
  }
  return rules;
}

std::vector<std::string> CommentedRule::deletion() const {
  return split(tool + " -w 5 -t " + table + " -D" + text.substr(2), ' ');
}

std::vector<CommentedRule> read_commented_rules(const std::vector<std::string>& comments,
                                                const System& system) {
  std::vector<CommentedRule> rules;
  for (const std::string tool : {"iptables", "ip6tables"}) {
    const auto saved = attempt([&] { return system.ask({tool + "-save"}); });
    std::string table;
    for (auto line : split(saved ? saved->out : "", '\n')) {
      if (line.starts_with('*')) table = line.substr(1);
      std::erase(line, '"');
      for (const auto& comment : comments)
        if (line.starts_with("-A ") && line.find(" --comment " + comment + " -j ") != line.npos)
          rules.push_back({tool, table, comment, line});
    }
  }
  return rules;
}

}  // namespace kcluster
