#include <catch2/catch.hpp>

#include "base/error.h"
#include "phases/reboot/plan/update.h"

using namespace kcluster;

namespace {

using Words = std::vector<std::string>;

Survey survey_of(const Words& names) {
  Survey survey;
  for (const auto& name : names) {
    auto& machine = survey.machines.emplace_back();
    machine.spec.name = name;
    machine.spec.control_plane = name.front() == 'c';
    machine.facts.emplace().system = "debian-12/amd64";
  }
  survey.leader = names.front();
  return survey;
}

PackageUpdates everywhere(const Survey& survey, const std::string& lines) {
  PackageUpdates updates;
  for (const auto& each : survey.machines)
    updates[each.spec.name] = parse_package_update("state none\n" + lines);
  return updates;
}

Words drains(const Survey& survey, const PackageUpdates& updates, const std::string& own = "") {
  RebootOptions options;
  options.own_machine = own;
  Words found;
  for (const auto& each : plan_update(survey, options, updates).actions())
    if (each.drains) found.push_back(each.machine + ": " + each.summary);
  return found;
}

}  // namespace

TEST_CASE("without workers, an update begins with a control plane that does not lead") {
  const auto survey = survey_of({"c1", "c2", "c3"});
  CHECK(drains(survey, everywhere(survey, "change jq 1 2")) ==
        Words{"c2: drain, update 1 package, reboot, check", "c3: drain, update 1 package, check",
              "c1: drain, update 1 package, check"});
}

TEST_CASE("each system has a first machine, and one that needs nothing is not drained") {
  auto survey = survey_of({"c1", "w1", "w2", "w3", "w4"});
  auto updates = everywhere(survey, "change jq 1 2");
  survey.machine("w3").facts->system = "ubuntu-24.04/amd64";
  updates["w1"] = updates["c1"] = {};
  survey.machine("c1").facts->needs_reboot = true;
  CHECK(drains(survey, updates) == Words{"w2: drain, update 1 package, reboot, check",
                                         "w3: drain, update 1 package, reboot, check",
                                         "w4: drain, update 1 package, check",
                                         "c1: drain, reboot, check"});
}

TEST_CASE("a new kernel reboots every machine, and the command's own one after the run") {
  const auto survey = survey_of({"c1", "w1", "w2"});
  CHECK(drains(survey, everywhere(survey, "change linux-image-6.1.0-40-amd64 - 6.1.153-1"), "w1") ==
        Words{"w2: drain, update 1 package, reboot, check",
              "c1: drain, update 1 package, reboot, check", "w1: drain, update 1 package, check",
              "w1: drain, reboot; it runs this command, so it comes last"});
}

TEST_CASE("a machine whose update was interrupted comes first, without the check of the cluster") {
  const auto survey = survey_of({"c1", "w1"});
  auto updates = everywhere(survey, "change jq 1 2");
  updates["c1"].state = PackageUpdate::State::reverting;
  CHECK(drains(survey, updates).front() == "c1: drain, take back 1 package, reboot, check");
  CHECK(plan_update(survey, {}, updates).actions().front().work.as<DownloadUpdate>() != nullptr);
}

TEST_CASE("what an earlier run has downloaded decides the versions of its system") {
  auto survey = survey_of({"c1", "w1", "w2"});
  auto updates = everywhere(survey, "change jq 1 3");
  updates["c1"] = parse_package_update("state prepared\nchange jq 1 2\n");
  survey.machine("w2").facts->system = "debian-13/amd64";
  CHECK(versions_to_follow(update_order(survey, updates, ""), updates) ==
        std::map<std::string, Words>{{"w1", {"jq=2"}}});
}

TEST_CASE("a machine's list of packages cannot hold an option or a shell's words") {
  const std::string line =
      GENERATE("change -o 1 2", "change jq 1 2;id", "change jq 1", "change - 1 2");
  CHECK_THROWS_AS(parse_package_update("state none\n" + line), Error);
  CHECK_THROWS_AS(parse_package_update(""), Error);
}
