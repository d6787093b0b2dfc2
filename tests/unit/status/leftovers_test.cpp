#include "status/leftovers.h"

#include <catch2/catch.hpp>

#include "base/text.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "kubernetes/paths.h"

using namespace kcluster;
using namespace std::string_literals;

namespace {

struct LeftOn {
  MemoryFiles files;
  MemorySystem system{Machine()};

  LeftOn() { files.write(paths::admin_conf, "", {0600}); }

  void has_rule(const std::string& comment) {
    system.machine.programs["ip6tables-save"] = {
        0, "*filter\n-A INPUT -m comment --comment \"" + comment + "\" -j DROP\nCOMMIT\n"};
  }
  Time now(Seconds later = {}) const { return files.look(paths::admin_conf)->modified + later; }
  std::size_t found(Seconds later = {}) const {
    return node_leftovers(files, system, now(later)).size();
  }
};

}  // namespace

TEST_CASE_METHOD(LeftOn, "a rule that holds connections is left over once its unit has ended") {
  has_rule(kHoldComment);
  for (const auto* state : {"activating\n", "active\n", "deactivating\n"}) {
    system.machine.programs["systemctl"] = {0, state};
    remove_leftovers(files, system, now(), {});
    CHECK(found() + system.changes().size() == 0);
  }
  system.machine.programs["systemctl"] = {3, "inactive\n"};
  CHECK(found() == 1);
  remove_leftovers(files, system, now(), {});
  CHECK(join(system.changes().at(0).argv, " ") ==
        "ip6tables -w 5 -t filter -D INPUT -m comment --comment kcluster-api-hold -j DROP");
}

TEST_CASE_METHOD(LeftOn, "a rule that forwards is left over unless a fresh note accounts for it") {
  has_rule(kForwardingComment);
  CHECK(found() == 1);
  files.write(kForwardingNote, "{}", {0600});
  CHECK(found() == 0);
  CHECK(found(std::chrono::hours(1)) == 1);
  files.write(kForwardingNote, R"({"isOver": true})", {0600});
  CHECK(found() == 1);
}

TEST_CASE_METHOD(LeftOn, "somebody else's rule is none of ours") {
  has_rule("kcluster-api-hold-by-ana");
  CHECK(found() == 0);
}

TEST_CASE_METHOD(LeftOn, "only the directories of agents that have ended are removed") {
  files.write("/proc/7/cmdline", "/usr/bin/kcluster\0agent\0"s, {0444});
  files.write("/proc/8/cmdline", "sshd\0"s, {0444});
  const Path cache = paths::agent_cache;
  for (const auto* name : {"agent-0123abcd-7", "agent-0123abcd-8", "agent-0123abcd-9",
                           "agent-0123abcd", "agent-of-ana"})
    files.write(cache / name / "backup", "keys", {0600});
  files.write(agent_directory(paths::agent_run, 9) / "input", "token", {0600});
  CHECK(found() == 4);
  remove_leftovers(files, system, now(), {});
  CHECK(files.list(cache) == std::vector<std::string>{"agent-0123abcd-7", "agent-of-ana"});
  CHECK(found() == 0);
}

TEST_CASE_METHOD(LeftOn, "a rule that is still there after its deletion gets a warning") {
  has_rule(kForwardingComment);
  std::vector<Event> events;
  remove_leftovers(files, system, now(), [&](const Event& event) { events.push_back(event); });
  REQUIRE(events.size() == 1);
  CHECK(events[0].kind == Event::Kind::warning);
  CHECK_THAT(events[0].text, Catch::StartsWith("cannot remove the firewall rule \"-A INPUT"));
}
