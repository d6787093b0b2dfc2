#include "tests/unit/upgrade/life_operations.h"

#include <algorithm>
#include <stdexcept>

#include "manifest/pod_items.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "phases/backup/take_backup.h"
#include "phases/certs/renew_node.h"
#include "phases/certs/rotate_ca.h"
#include "phases/certs/rotate_cluster.h"
#include "phases/encryption/workflow.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/settings.h"
#include "phases/restore/workflow.h"
#include "phases/upgrade/workflow.h"

namespace kcluster {
namespace {

bool answer_yes(const std::string&) { return true; }

void life_upgrade(Runner& runner) {
  UpgradeRequest request{.kubeconfig = paths::admin_conf};
  request.flags.version = "v1.36.3";
  request.flags.skip_phases = {"preflight"};  // its checks need a real node
  upgrade_this_node(request, answer_yes, runner);
}

void life_reconfigure(Runner& runner) {
  SettingsOptions options;
  options.request.set = {"etcd.local.extraArgs.snapshot-count=5000", "kubelet.maxPods=50",
                         "apiServer.extraArgs.v=3"};
  options.request.extra_sans = {"life.test"};
  apply_settings(options, answer_yes, runner);
}

void life_rotation_stage(Runner& runner) {
  RotateCaOptions options;
  options.parts = {"all"};
  options.ignore_workloads = true;
  rotate_ca(options, answer_yes, runner);
}

void life_rotation(Runner& runner) {
  do life_rotation_stage(runner);
  while (read_rotation(own_client(runner.ports())));
}

void life_edit(Runner& runner) {
  edit_pod(runner.ports().files, "kube-apiserver", [](Json& pod) {
    put_item(pod, "kube-apiserver",
             {ManualChange::Kind::flag, "profiling", Json::array({"false"})});
  });
}

constexpr LifeOperation kLifeOperations[] = {
    {"upgrade apply", life_upgrade},
    {"upgrade rollback", [](Runner& runner) { roll_back_upgrade(false, answer_yes, runner); }},
    {"reconfigure apply", life_reconfigure},
    {"reconfigure rollback", [](Runner& runner) { roll_back_change({}, answer_yes, runner); }},
    {"encryption enable", [](Runner& r) { encrypt_cluster(EncryptionWish::enable, "", r); }},
    {"encryption rotate", [](Runner& r) { encrypt_cluster(EncryptionWish::rotate, "", r); }},
    {"encryption disable", [](Runner& r) { encrypt_cluster(EncryptionWish::disable, "", r); }},
    {"certs renew", [](Runner& runner) { renew_node({.names = {"all"}}, runner); }},
    {.command = "certs rotate-ca", .run = life_rotation_stage, .variant = ", one stage"},
    {"etcd backup", [](Runner& runner) { take_backup({.place = kLifeBackup}, {}, runner); }},
    {"etcd restore", [](Runner& r) { restore_here({.backup = {kLifeBackup}}, answer_yes, r); },
     LifeOperation::Data::restored},
    {"etcd restore", [](Runner& r) { undo_restore({.choices = {.discard_writes = true}}, r); },
     LifeOperation::Data::undone, " --undo"},
    {"edit by hand", life_edit},
    {"certs rotate-ca", life_rotation},  // last: see life_operations()
};

}  // namespace

std::span<const LifeOperation> life_operations() {
  return std::span(kLifeOperations).first(std::size(kLifeOperations) - 1);
}

const LifeOperation& life_operation(const std::string& name) {
  const auto* found = std::ranges::find(kLifeOperations, name, &LifeOperation::name);
  if (found == std::end(kLifeOperations)) throw std::logic_error("no operation " + name);
  return *found;
}

}  // namespace kcluster
