#pragma once
#include <vector>

#include "base/report.h"
#include "host/clock.h"
#include "status/cluster_status.h"

namespace kcluster {

/// How the text shows more than 50 nodes. The JSON always has all.
enum class NodeRows { summarized, all };

/// Each part of the status as a result: "cluster" {"version", "endpoint"}, "nodes" [{"name",
/// "roles", "ready", "cordoned", "why", "version", "runtime", "address"}], "components" [{"node",
/// "name", "well", "timedOut", "leads", "evidence": answer|pod, "why"}], "etcd" as `kcluster etcd
/// status` has it (null: not seen), "certificates" [{"file", "authority", "expires",
/// "secondsLeft"}], "tokens"
/// [{"id", "expires", "usages", "description"}], "unseen" ["…"], "health" {"state", "reasons"}.
std::vector<Result> cluster_status_results(const ClusterStatus& status, Time now,
                                           NodeRows rows = NodeRows::summarized);

/// For the list "missingProtections" of those results; "" if it is empty.
std::string missing_protections_line(const Json& missing);

}  // namespace kcluster
