#pragma once
#include <map>
#include <string>

#include "phases/etcd/undelete/plan.h"

/// The addresses and ports of undeleted Services.
namespace kcluster {

/// The annotation with which that Service can ask MetalLB for its old address; "" if it had none
/// from MetalLB, or asks for one anyway.
std::string address_request_of(const SavedObject& service);

/// What the cluster's Services have now.
class TakenAddresses {
 public:
  TakenAddresses(const UndeleteInput& input, const UndeleteChoices& choices);

  /// Lets the step's Service ask for what it had, and give up what another one has now. Returns a
  /// note on what it will not get.
  std::string fit(UndeleteStep& step) const;

 private:
  /// Another Service; "": none.
  std::string holder_of(const Json& value, const SavedObject& service) const;
  std::string fit_outside_address(UndeleteStep& step) const;

  std::map<Json, std::string> holders_;  ///< titles, by address or node port
};

}  // namespace kcluster
