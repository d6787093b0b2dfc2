#include "cli/turns.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "cli/app.h"
#include "cli/help/outline.h"

using namespace kcluster;

namespace {

using By = NodeTurn::By;

std::set<std::string> commands() {
  std::set<std::string> all;
  const auto top = whole_program();
  for (const auto& place : places_in(top)) all.insert(place.command->path);
  return all;
}

}  // namespace

TEST_CASE("every row of the table of turns is of a command that there is") {
  const auto all = commands();
  for (const auto& turn : node_turns().subspan(1))
    CHECK(all.contains("kcluster " + std::string(turn.command)));
}

TEST_CASE("every command takes its turn before it changes the node, but those that say why not") {
  const std::set<std::string> itself{
      "kcluster agent",      "kcluster virtual-ip sync",  "kcluster etcd backup",
      "kcluster etcd drill", "kcluster pod-network sync", "kcluster recover"};
  std::set<std::string> found;
  for (const auto& command : commands())
    if (turn_of(command).by == By::itself) found.insert(command);
  CHECK(found == itself);
}

TEST_CASE("init, join and reset never wait, with their phases; a renewal waits long") {
  for (const char* command : {"kcluster init", "kcluster init phase", "kcluster join",
                              "kcluster reset", "kcluster reset phase"})
    CHECK(turn_of(command).patience == Millis(0));
  CHECK(turn_of("kcluster certs renew").patience >= std::chrono::minutes(10));
  CHECK(turn_of("kcluster certs recover").patience > Millis(0));
  CHECK(turn_of("kcluster initial").patience > Millis(0));
}
