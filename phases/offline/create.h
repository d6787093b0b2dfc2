#pragma once
#include <stop_token>
#include <string>

#include "config/machines.h"
#include "phases/offline/plan/scope.h"
#include "pki/signature.h"
#include "ports/ports.h"

namespace kcluster {

struct SiteBundleRequest {
  BundleExtras extras;
  std::string output;  ///< "": the bundle that the file names
  const Signer* signer = nullptr;
};

/// `bundle create --file`: downloads all that the file needs, and packs it in one step, so that an
/// earlier bundle stays until the new one is whole. It needs neither root nor a runtime.
void create_site_bundle(const SiteBundleRequest& request, MachinesFile file, Ports ports,
                        const std::stop_token& stop);

}  // namespace kcluster
