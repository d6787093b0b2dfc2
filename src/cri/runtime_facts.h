#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "cri/cri.h"

namespace kcluster {

/// How a runtime says it is configured; "" where it does not say.
struct RuntimeSettings {
  std::string sandbox_image;  ///< the image that every pod's sandbox is made from
  std::string cgroup_driver;  ///< "systemd", "cgroupfs"; containerd before 2.0 alone says it here
  std::vector<std::string> cni_plugin_directories = {};
};

/// What some runtimes tell and few commands ask for. A Cri that can tell it is one of these, too.
class RuntimeFacts {
 public:
  virtual ~RuntimeFacts() = default;
  virtual RuntimeSettings settings() const = 0;
  virtual std::uint64_t image_size(const std::string& image) const = 0;  ///< bytes; 0: not known
};

/// The same of any runtime: nothing of one that cannot tell.
RuntimeSettings settings_of(const Cri& cri);
std::uint64_t image_size_of(const Cri& cri, const std::string& image);

/// The settings in what a runtime's verbose status says of its "config" (JSON).
RuntimeSettings parse_settings(const std::string& config);

/// The runtime took the call and did not respond: it runs, but hangs.
class RuntimeHangs : public Silence {
 public:
  using Silence::Silence;
};

}  // namespace kcluster
