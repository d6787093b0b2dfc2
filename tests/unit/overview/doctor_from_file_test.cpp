#include <catch2/catch.hpp>

#include "base/text.h"
#include "diagnosis/ailments.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "machines/transport/protocol.h"
#include "phases/overview/fleet.h"
#include "phases/restore/loss.h"
#include "workflow/runner.h"

namespace kcluster {
namespace {

/// The agent of a machine whose own `doctor` finds these root causes.
class DiagnosedAgent : public Connection {
 public:
  explicit DiagnosedAgent(Json causes) : causes_(std::move(causes)) {}

  Json exchange(const Json& request, std::string&, const Events&) override {
    if (request.at("op") == "run") return {{"result", Ending{0, Json{{"causes", causes_}}.dump()}}};
    MachineFacts facts;
    facts.node = "a-node";
    return {{"result", facts}};
  }

 private:
  Json causes_;
};

struct TwoMachines {
  void finds(const std::string& machine, const std::string& cause, const std::string& remedy) {
    causes[machine].push_back(
        {{"name", cause}, {"root", true}, {"subject", "kubelet"}, {"remedy", remedy}});
  }

  std::vector<std::string> remedies() {
    const auto overview = doctor_overview(file, fleet, runner);
    std::vector<std::string> all;
    for (const auto& each : overview.error.value().findings)
      if (each.name == "kubelet") all.push_back(each.remedy);
    return all;
  }

  static MachinesFile two_machines() {
    MachinesFile made;
    made.machines = {{"c1", "10.0.0.1", true}, {"w1", "10.0.0.2", false}};
    for (auto& each : made.machines) each.ssh.host = each.name;
    return made;
  }

  MemoryFiles files;
  MemorySystem system{Machine{}};
  MemoryClock clock;
  Report report;
  Ports ports{files, system, clock, report, {}, {}, [](auto&) { return std::nullopt; }};
  Runner runner{{ports}, {.command = "kcluster doctor"}};
  std::map<std::string, Json> causes;
  MachinesFile file = two_machines();
  Fleet fleet{file,
              [this](const SshTarget& target, const auto&) {
                return std::make_unique<DiagnosedAgent>(causes.at(target.host));
              },
              {}};
};

}  // namespace

TEST_CASE_METHOD(TwoMachines, "a stopped kubelet is not also reported as an unreachable one") {
  finds("c1", "kubelet-access", "`kcluster check` names the cause");
  finds("w1", "kubelet-down", "start it");
  CHECK_THAT(join(remedies(), "; "), !Catch::Contains("names the cause"));
}

TEST_CASE_METHOD(TwoMachines, "the check that a node suggests is given the Machines file") {
  finds("c1", "kubelet-access", "`kcluster check` names the cause");
  causes["w1"] = Json::array();
  CHECK(remedies() == std::vector{"`" + file.command("check") + "` names the cause"});
}

TEST_CASE_METHOD(TwoMachines, "an offline node's remedy names the Machines file") {
  Examination seen;
  seen.runtime.has_bundled_images = true;
  const AilmentRow rows[] = {{"image-missing", "an image is missing",
                              [](const Examination&) { return std::optional(Proof{}); }}};
  file.source = "site.yaml";
  finds("w1", "image-missing", find_ailments(seen, rows).at(0).proof.remedy);
  causes["c1"] = Json::array();
  CHECK_THAT(remedies().at(0), Catch::Contains("`kcluster apply -f site.yaml`"));
}

TEST_CASE_METHOD(TwoMachines, "a revert is sent to its machine, wherever the remedy names it") {
  finds("w1", "kubelet-unconfigured", "later, `kcluster config revert /a.yaml` writes it");
  finds("c1", "changed-file", "`kcluster config revert $(reboot)`");
  CHECK(remedies() ==
        std::vector<std::string>{"`kcluster config revert $(reboot)`",
                                 "later, `" + file.command("exec") +
                                     " --only w1 -- kcluster config revert /a.yaml` writes it"});
}

}  // namespace kcluster
