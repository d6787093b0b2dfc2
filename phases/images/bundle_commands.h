#pragma once
#include <optional>
#include <string>

#include "config/flags.h"
#include "phases/images/bundle.h"
#include "ports/ports.h"
#include "workflow/runner.h"

namespace kcluster {

struct BundleRequest {
  InitFlags flags;   ///< they decide which images it gets
  std::string file;  ///< empty: named after the version, in the current directory
};

struct BundleSource {
  BundleChoice choice;
  std::optional<std::string> cri_socket;
};

/// Packs the images of a Kubernetes version from this node's runtime. `signer` may be null.
void create_bundle(const BundleRequest& request, const Signer* signer, Runner& runner);
void verify_bundle(const BundleSource& source, Runner& runner);
/// Imports the images that this node's runtime lacks.
void import_bundle(const BundleSource& source, Runner& runner);

}  // namespace kcluster
