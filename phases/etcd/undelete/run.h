#pragma once
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "host/clock.h"
#include "http/http.h"
#include "kube/client.h"
#include "phases/etcd/undelete/plan.h"

namespace kcluster {

/// What a run knows that a look at the cluster does not show. All is by the objects' paths.
struct UndeleteRecord {
  struct Problem {
    std::string what, remedy = {};
  };
  std::map<std::string, Problem> failed;   ///< why a step was refused or held back
  std::map<std::string, Problem> unready;  ///< it is there, but not as ready as it was
  std::set<std::string> written;
};

/// Carries out the steps, repeats those that may still succeed, and waits until the objects are as
/// ready as they were. It starts nothing whose prerequisites have failed. `api` reads, and `http`
/// writes. A step's failure is no Error.
UndeleteRecord run_undelete_steps(const std::vector<UndeleteStep>& steps,
                                  const UndeleteInput& input, const UndeleteChoices& choices,
                                  const Client& api, const std::shared_ptr<Http>& http,
                                  const Clock& clock);

}  // namespace kcluster
