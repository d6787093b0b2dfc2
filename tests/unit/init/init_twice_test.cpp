#include <catch2/catch.hpp>

#include "base/text.h"
#include "host/memory_files.h"
#include "phases/init/table.h"
#include "tests/unit/init/init_node.h"
#include "workflow/steps.h"

namespace kcluster {
namespace {

/// How much was changed so far, by port.
struct Changes {
  std::size_t files = 0, objects = 0, machine = 0, images = 0;
  bool operator==(const Changes&) const = default;
};

Changes made(const MemoryFiles& files, const InitNode& node) {
  Changes out{files.changes().size(), 0, node.system.changes().size(), node.cri->changes().size()};
  for (const auto& sent : node.api->sent()) out.objects += sent.changed ? 1 : 0;
  return out;
}

}  // namespace

TEST_CASE("every phase of init runs a second time and changes nothing") {
  MemoryFiles files;
  InitNode node(files);
  Ports ports = node.ports(files, node.system, std::make_shared<Life>(~0u));
  Prepared prepared = prepare_init(node.options, Scope::whole, ports);
  // what lies there after each phase is an init's that goes on
  prepared.plan.preflight.checks.beginning = Beginning::resumed;
  unsigned phases = 0;
  for (const auto& step : due_steps(init_table(), prepared.plan, ports, {})) {
    INFO(step.name);
    if (!step.wanted) continue;
    step.run();
    const auto first = made(files, node);
    step.run();
    CHECK(made(files, node) == first);
    ++phases;
  }
  CHECK(phases > 30);
}

TEST_CASE("the phases of init that changed something did so on a port that counts") {
  MemoryFiles files;
  InitNode node(files);
  node.init();
  const auto all = made(files, node);
  CHECK(all.files > 40);
  CHECK(all.objects > 20);
  CHECK(all.machine > 2);
  CHECK(all.images == 8);
}

TEST_CASE("a finished init is known as such, and one of its phases alone changes nothing") {
  MemoryFiles files;
  InitNode node(files);
  node.init();
  const auto before = made(files, node);
  Ports ports = node.ports(files, node.system, std::make_shared<Life>(~0u));
  CHECK(prepare_init(node.options, Scope::whole, ports).finished);
  const Prepared prepared = prepare_init(node.options, Scope::part, ports);
  for (const auto* phase : {"certs", "kubeconfig", "etcd/local", "kubelet-start", "addon"})
    for (const auto& step : due_steps(init_table(), prepared.plan, ports, {phase})) {
      INFO(step.name);
      step.run();
      CHECK(made(files, node) == before);
    }
}

TEST_CASE("a phase that may start early needs preflight, and otherwise only earlier phases") {
  MemoryFiles files;
  InitNode node(files);
  Ports ports = node.ports(files, node.system, std::make_shared<Life>(~0U));
  const Prepared prepared = prepare_init(node.options, Scope::whole, ports);
  const auto steps = due_steps(init_table(), prepared.plan, ports, {});
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    if (step->needs.empty()) continue;
    INFO(step->name);
    // Whatever else is skipped, nothing may change before the checks have passed.
    CHECK(split(step->needs, ' ').front() == "preflight");
    for (const auto& need : split(step->needs, ' '))
      CHECK(std::any_of(steps.begin(), step,
                        [&](const Step& s) { return names_phase(need, s.name); }));
  }
}

}  // namespace kcluster
