#pragma once
#include <functional>
#include <future>

#include "status/api_status.h"
#include "status/time_left.h"

namespace kcluster {

/// Looks for what will stop, beside the rest of look_at_cluster(). It does nothing unless the query
/// asks for that.
class Outlook {
 public:
  /// `api_seen` waits for the API server's first responses. `node` is "" outside a cluster.
  Outlook(const StatusQuery& query, const std::string& node,
          const std::function<ApiStatus()>& api_seen, const TimeLeft& time);

  /// Waits for its results. The status must have all its other parts.
  void add_to(ClusterStatus& status);

 private:
  struct ClusterPart {
    HealthFindings findings;
    std::vector<std::string> late;
    std::string version;
    std::shared_ptr<Http> http;  ///< null: the user does not see the whole cluster
  };
  static ClusterPart look_at_objects(const StatusQuery& query, const ApiStatus& seen,
                                     const TimeLeft& time);

  const StatusQuery& query_;
  std::future<ClusterPart> cluster_;
  std::future<HealthFindings> node_;
};

}  // namespace kcluster
