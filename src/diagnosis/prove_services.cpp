#include <algorithm>

#include "diagnosis/proofs.h"

namespace kcluster {
namespace {

/// The rows of the runtime, the balancer and the kubelet name them while they are down.
bool has_own_row(const ServiceFault& fault) {
  const auto kind = fault.service->kind;
  if (kind == Service::Kind::kubelet && fault.kind != ServiceFault::Kind::no_program) return true;
  return !fault.unit.active && (kind == Service::Kind::runtime || kind == Service::Kind::kubelet ||
                                kind == Service::Kind::api_balancer);
}

bool is_only_risk(const ServiceFault& fault) {
  return fault.service->kind == Service::Kind::timer ||
         (fault.unit.active && fault.kind != ServiceFault::Kind::no_program);
}

template <class Predicate>
MaybeProof proof_of_services(const Examination& seen, Predicate counts) {
  MaybeProof proof;
  for (const auto& fault : service_faults(seen.services)) {
    if (!counts(fault)) continue;
    if (proof)
      proof->shown_by.push_back("also: " + fault.what);
    else
      proof = {fault.unit.name, fault.what, {}, fault.remedy()};
    // That service writes the CNI configuration again as soon as it runs.
    if (fault.service->kind == Service::Kind::pod_network && !fault.unit.active)
      proof->also_explains = {"cni-unconfigured"};
  }
  return proof;
}

}  // namespace

MaybeProof prove_unstartable(const Examination& seen, Service::Kind kind) {
  return proof_of_services(seen, [&](const ServiceFault& fault) {
    return fault.service->kind == kind && !fault.unit.active &&
           fault.kind != ServiceFault::Kind::stopped && fault.kind != ServiceFault::Kind::disabled;
  });
}

MaybeProof prove_service_broken(const Examination& seen) {
  return proof_of_services(
      seen, [](const ServiceFault& fault) { return !has_own_row(fault) && !is_only_risk(fault); });
}

MaybeProof prove_service_disabled(const Examination& seen) {
  return proof_of_services(
      seen, [](const ServiceFault& fault) { return !has_own_row(fault) && is_only_risk(fault); });
}

}  // namespace kcluster
