#include "workflow/node_lock_policy.h"

#include "kubernetes/paths.h"

namespace kcluster {
namespace {

using By = NodeLockPolicy::By;

constexpr Millis kAMoment = std::chrono::seconds(10);

constexpr NodeLockPolicy kPolicies[] = {
    {"", kAMoment},
    // what they would do depends on what the other one leaves: the user has to see that first
    {"init", Millis(0)},
    {"join", Millis(0)},
    {"reset", Millis(0)},
    // often run by its timer, which gives it half an hour
    {"certs renew", std::chrono::minutes(15)},
    // the archive lies elsewhere; only the note of it is the node's
    {"etcd backup", kAMoment, By::itself},
    {"etcd drill", kAMoment, By::itself},  // in a folder of its own, with a lock of its own
    {"etcd objects", kAMoment, By::itself},
    {"pod-network sync", kAMoment, By::itself},  // pods need their routes during an upgrade, too
    {"api-balancer sync", kAMoment, By::itself},
    {"virtual-ip sync", kAMoment, By::itself},
    {"virtual-ip check", kAMoment, By::itself},
    {"agent", kAMoment, By::itself},     // the steps that it starts take the lock
    {"recover", Millis(0), By::itself},  // its timer looks every few seconds
    {"certs approve-serving", kAMoment, By::first_change, false},  // joining kubelets wait for it
    {"etcd undelete", kAMoment, By::first_change, false},
    {"expire-volumes", kAMoment, By::first_change, false},  // a disk fills during an upgrade, too
    {"kubeconfig", kAMoment, By::itself},  // a revocation must not wait for an upgrade
    {"token", kAMoment, By::first_change, false},
};

constexpr std::string_view kFolders[] = {paths::kubernetes, paths::kubelet, paths::state,
                                         paths::etcd_data,  "/etc/cni",     paths::systemd_units};

bool is_for(const NodeLockPolicy& policy, std::string_view words) {
  const auto name = policy.command;
  return words.substr(0, name.size()) == name &&
         (words.size() == name.size() || words[name.size()] == ' ');
}

}  // namespace

std::span<const NodeLockPolicy> node_lock_policies() { return kPolicies; }

const NodeLockPolicy& node_lock_policy(std::string_view command) {
  const auto words = command.substr(std::min(command.find(' ') + 1, command.size()));
  for (const auto& policy : node_lock_policies().subspan(1))
    if (is_for(policy, words)) return policy;
  return kPolicies[0];
}

std::span<const std::string_view> node_folders() { return kFolders; }

}  // namespace kcluster
