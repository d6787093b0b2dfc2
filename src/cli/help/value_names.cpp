#include "cli/help/value_names.h"

#include <algorithm>
#include <unordered_map>

#include "base/text.h"

namespace kcluster {
namespace {

struct ValueName {
  const char* name;
  const char* flags;  ///< without their dashes
};

constexpr ValueName kValueNames[] = {
    {"ADDRESS", "apiserver-advertise-address virtual-ip"},
    {"CHECKS", "ignore-preflight-errors"},
    {"CIDR", "pod-network-cidr service-cidr"},
    {"COMMAND", "run"},
    {"DIRECTORY", "cert-dir kubeconfig-dir output-dir patches rootfs work-dir"},
    {"DOMAIN", "service-dns-domain"},
    {"DURATION",
     "drain-timeout keep-for s3-timeout timeout token-ttl ttl validity-period workload-timeout"},
    {"FD", "passphrase-fd sign-passphrase-fd sudo-password-fd"},
    {"FILE",
     "bundle bundle-key cacert cert config discovery-file etcd-binary file from join-config key "
     "key-file kubeconfig old-config plan public-key s3-ca-file s3-credentials-file "
     "sign-key textfile to"},
    {"FORMAT", "o output format progress"},
    {"GATES", "feature-gates"},
    {"GROUPS", "groups org"},
    {"HASH", "discovery-token-ca-cert-hash"},
    {"HOST:PORT", "control-plane-endpoint endpoint"},
    {"IMAGE", "image"},
    {"KEY", "certificate-key unset"},
    {"KINDS", "component-configs"},
    {"LEVEL", "fail-on v"},
    {"N", "bump-revision context-lines keep warn-days within-days"},
    {"N[%]", "batch"},
    {"NAME", "client-name node-name only profile replace s3-profile s3-region"},
    {"NAMES", "apiserver-cert-extra-sans destroyed"},
    {"PHASES", "skip-phases"},
    {"HOOKS", "skip-hooks"},
    {"PORT", "apiserver-bind-port"},
    {"PROVIDER", "encrypt-secrets provider"},
    {"RECEIPT", "receipt"},
    {"REPOSITORY", "image-repository"},
    {"SCHEDULE", "once-per schedule"},
    {"SOCKET", "cri-socket"},
    {"STRING", "description vmodule"},
    {"TOKEN", "discovery-token tls-bootstrap-token token"},
    {"URL", "s3-endpoint"},
    {"URLS", "endpoints"},
    {"USAGES", "usages"},
    {"VERSION", "kubernetes-version final-version cri-o"},
};

}  // namespace

std::string value_name(std::string_view flag, std::string declared) {
  static const auto by_flag = [] {
    std::unordered_map<std::string, const char*> names;
    for (const auto& row : kValueNames)
      for (const auto& each : split(row.flags, ' ')) names[each] = row.name;
    return names;
  }();
  const bool is_generic = declared.empty() || declared == "TEXT" || declared.ends_with("INT");
  const auto found = by_flag.find(std::string(flag.substr(flag.find_first_not_of('-'))));
  if (is_generic && found != by_flag.end()) return found->second;
  return declared;
}

std::string upper_case(std::string text) {
  std::ranges::transform(text, text.begin(), [](char letter) {
    return 'a' <= letter && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
  });
  return text;
}

}  // namespace kcluster
