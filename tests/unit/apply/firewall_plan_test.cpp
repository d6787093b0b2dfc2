#include <catch2/catch.hpp>

#include "base/text.h"
#include "kubernetes/firewall.h"
#include "phases/apply/plan/firewall.h"
#include "phases/upgrade/plan/fleet_path.h"
#include "plan/machines/firewall.h"

namespace kcluster {
namespace {

/// One machine in a running cluster that has the bridge and no firewall.
struct FirewallSite {
  MachinesFile file;
  Survey survey;

  FirewallSite() {
    file.config.cluster.kubernetes_version = survey.version = "v1.36.8";
    file.pod_network.kind = PodNetworkChoice::Kind::bridge;
    file.machines = {{"c0", "10.0.0.1", true}};
    survey.machines = {{file.machines.front(), MachineFacts{.node = "c0"}}};
    survey.machines.front().facts->system = "debian-12/amd64";
    survey.leader = "c0";
    survey.exists = true;
  }

  void run_firewall() {
    survey.firewall = {.is_on = true, .is_missing = false, .nodes = {"c0"}};
    survey.machines.front().facts->images = {firewall::image};
  }

  std::string plan() const {
    FleetPlan made;
    add_firewall_pulls(file, survey, made);
    add_firewall_changes(file, survey, made);
    std::vector<std::string> summaries;
    for (const auto& action : made.actions()) summaries.push_back(action.summary);
    return join(summaries, " > ");
  }
};

}  // namespace

TEST_CASE("the firewall of a running cluster changes only when the file says so") {
  FirewallSite site;
  auto& key = site.file.pod_network.network_policies;
  CHECK(site.plan().empty());
  key = true;
  site.survey.firewall.policies_that_begin = "a/b";
  CHECK(site.plan() == "pull the firewall's image > add the firewall; a/b > start the firewall");
  site.run_firewall();
  CHECK(site.plan().empty());
  key.reset();
  CHECK(site.plan().empty());
  key = false;
  CHECK_THAT(site.plan(), Catch::StartsWith("remove the firewall;"));
  site.survey.firewall = {.nodes = {"c0"}};  // the run was interrupted
  CHECK(site.plan() == "remove the firewall's rules");
}

TEST_CASE("an outdated firewall is updated by its key or by an upgrade") {
  FirewallSite site;
  site.run_firewall();
  site.survey.firewall.is_outdated = true;
  CHECK(site.plan().empty());
  if (GENERATE(true, false))
    site.file.pod_network.network_policies = true;
  else
    site.survey.version = "v1.36.7";
  CHECK_THAT(site.plan(), Catch::StartsWith("update the firewall to kube-router"));
}

TEST_CASE("a bundle without the firewall's image creates a cluster, and the plan says so") {
  FirewallSite site;
  auto& [file, survey] = site;
  survey.exists = false;
  file.bundle = "site.tar";
  const auto needs_image = [&] {
    const auto images = FleetUpgrade(site.file, site.survey).images_of(site.survey.machines[0]);
    return std::ranges::count(images, firewall::image) > 0;
  };
  CHECK(firewall_choice_for_init(file, survey) == false);
  CHECK_THAT(note_of_missing_firewall(file, survey), Catch::Contains("the bundle lacks its image"));
  CHECK_FALSE(needs_image());
  CHECK(firewall_faults(file, survey).empty());

  file.install_packages = false;
  file.pod_network.network_policies = true;
  CHECK(firewall_faults(file, survey).size() == 1);

  file.pod_network.network_policies.reset();
  file.bundled_images = {{firewall::image, "amd64", true}};
  CHECK(firewall_choice_for_init(file, survey) == std::nullopt);
  CHECK(note_of_missing_firewall(file, survey).empty());
  CHECK(needs_image());
}

}  // namespace kcluster
