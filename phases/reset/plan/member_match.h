#pragma once
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// Finds the etcd member of a node. A kubelet chooses its Node's name and addresses, and another
/// machine may have taken over an address. Only the control plane's label is out of its reach.
class MemberMatch {
 public:
  MemberMatch() = default;
  /// `nodes` are all Nodes of the cluster. The named one need not be among them.
  MemberMatch(std::string node, const std::vector<Json>& nodes);

  /// A member has a `name` and `peer_urls`. nullptr: none is this node's.
  template <class Member>
  const Member* find(const std::vector<Member>& members) const {
    for (const auto& each : members)
      if (each.name == node_) return has_any(each.peer_urls, foreign_urls_) ? nullptr : &each;
    for (const auto& each : members)
      if (has_any(each.peer_urls, own_urls_) && !other_nodes_.contains(each.name)) return &each;
    return nullptr;
  }

 private:
  static bool has_any(const std::vector<std::string>& urls, const std::set<std::string>& wanted) {
    return std::ranges::find_first_of(urls, wanted) != urls.end();
  }

  std::string node_;
  std::set<std::string> own_urls_;      ///< of a control plane, where no other one runs
  std::set<std::string> foreign_urls_;  ///< for a worker: those of the running control planes
  std::set<std::string> other_nodes_;
};

}  // namespace kcluster
