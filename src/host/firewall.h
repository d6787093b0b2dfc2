#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "host/system.h"

namespace kcluster {

/// A rule of iptables' filter table, or the policy of a built-in chain.
struct FilterRule {
  std::string chain, target;
  std::string text;  ///< as `iptables -S` prints it: "-P FORWARD DROP", "-A INPUT -p tcp -j DROP"
  std::uint64_t packets = 0;

  bool is_policy() const { return text.starts_with("-P "); }
  bool drops() const { return target == "DROP" || target == "REJECT"; }
};

/// `tool` is "iptables" or "ip6tables". Empty if it is not installed or may not be run.
std::vector<FilterRule> read_filter_rules(const std::string& tool, const System& system);

/// A rule of any table and IP family.
struct CommentedRule {
  std::string tool, table, comment;
  std::string text;  ///< "-A INPUT …"

  std::vector<std::string> deletion() const;  ///< the command
};

/// Those with one of these comments, which have no blanks. It takes no lock and loads no module.
std::vector<CommentedRule> read_commented_rules(const std::vector<std::string>& comments,
                                                const System& system);

}  // namespace kcluster
