#pragma once
#include <string>
#include <vector>

#include "audit/points.h"

/// How checks say what they conclude.
namespace kcluster {

Verdict met(std::string seen);
Verdict unneeded(std::string why);
Verdict unknown(std::string why);
Verdict unmet(std::vector<std::string> seen, std::string remedy, std::string paste);

/// What a check asks of the cluster's settings, in the terms of `reconfigure apply`.
struct WantedSettings {
  std::string program;  ///< "kube-apiserver"
  std::vector<std::pair<std::string, std::string>> flags = {};
  std::vector<std::string> removed_flags = {};
  /// A path that the program needs mounted, and for a file that is to be created, its text.
  std::string volume = {}, path = {}, text = {};
};
Verdict unmet_settings(std::vector<std::string> seen, const WantedSettings& wanted);

Verdict unmet_flag(const AuditEvidence::Program& program, std::string seen, const std::string& name,
                   const std::string& value);
/// How a static pod loses a flag that someone gave it.
Verdict unmet_by_flag(const AuditEvidence::Program& program, std::string seen,
                      const std::string& name);
/// How the kubelets get a setting; `wanted` is a part of a KubeletConfiguration.
Verdict unmet_setting(std::string seen, const Json& wanted);
Verdict unmet_proxy_setting(std::string seen, const Json& wanted);

}  // namespace kcluster
