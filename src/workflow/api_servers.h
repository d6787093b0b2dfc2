#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "ports/ports.h"

namespace kcluster {

/// The cluster's API servers as the administrator reaches them: while this node's own is away, the
/// others answer.
class ApiServers {
 public:
  /// `known`: from kubeconfigs; one that answers leads to the others.
  ApiServers(std::vector<Endpoint> known, Dial dial);

  /// Of the first one that answers, this or the next. Throws the last one's failure.
  void ask(const std::function<void(const std::shared_ptr<Http>&)>& call) const;
  /// Looks where the others are. How many control planes there are.
  std::size_t find_all();
  /// With new connections: the old ones may be of a command that was stopped.
  void reopen();

 private:
  std::vector<Endpoint> known_;
  Dial dial_;
  std::vector<std::shared_ptr<Http>> open_;
};

}  // namespace kcluster
