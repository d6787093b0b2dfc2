#pragma once
#include <set>
#include <string>
#include <vector>

#include "host/clock.h"
#include "kube/client.h"

namespace kcluster {

/// CoreDNS's pods, as the API server lists them.
std::vector<Json> dns_pod_objects(const Client& api);

/// The kubelet's first readiness probe often comes before CoreDNS listens, and its next one ten
/// seconds later; but it also probes whenever the pod is updated. So this changes an annotation of
/// the pods that are starting. It never fails.
class DnsProbes {
 public:
  DnsProbes(Client& api, const Clock& clock) : api_(api), clock_(clock) {}

  /// For each round of a wait; it acts at most four times a second.
  void hasten();
  /// Removes the annotation.
  void end();

 private:
  /// A null value removes the annotation.
  void annotate(const std::string& pod, const Json& value);

  Client& api_;
  const Clock& clock_;
  std::set<std::string> annotated_;
  int round_ = 0;
  Time next_{};
};

}  // namespace kcluster
