#include "workflow/node_lock_policy.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "cli/app.h"
#include "cli/help/outline.h"

using namespace kcluster;

namespace {

using By = NodeLockPolicy::By;

std::set<std::string> commands() {
  std::set<std::string> all;
  const auto top = whole_program();
  for (const auto& place : places_in(top)) all.insert(place.command->path);
  return all;
}

}  // namespace

TEST_CASE("every node lock policy names an existing command") {
  const auto all = commands();
  for (const auto& policy : node_lock_policies().subspan(1))
    CHECK(all.contains("kcluster " + std::string(policy.command)));
}

TEST_CASE(
    "every command takes the node lock before it changes the node, but those that say why not") {
  const std::set<std::string> itself{
      "kcluster agent",          "kcluster api-balancer sync", "kcluster virtual-ip sync",
      "kcluster etcd backup",    "kcluster etcd drill",        "kcluster pod-network sync",
      "kcluster recover",        "kcluster virtual-ip check",  "kcluster etcd objects",
      "kcluster kubeconfig",     "kcluster kubeconfig list",   "kcluster kubeconfig revoke",
      "kcluster kubeconfig user"};
  std::set<std::string> found;
  for (const auto& command : commands())
    if (node_lock_policy(command).by == By::itself) found.insert(command);
  CHECK(found == itself);
}

TEST_CASE("init, join and reset never wait, with their phases; a renewal waits long") {
  for (const char* command : {"kcluster init", "kcluster init phase", "kcluster join",
                              "kcluster reset", "kcluster reset phase"})
    CHECK(node_lock_policy(command).patience == Millis(0));
  CHECK(node_lock_policy("kcluster certs renew").patience >= std::chrono::minutes(10));
  CHECK(node_lock_policy("kcluster certs recover").patience > Millis(0));
  CHECK(node_lock_policy("kcluster initial").patience > Millis(0));
}
