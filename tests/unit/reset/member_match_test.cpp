#include "phases/reset/plan/member_match.h"

#include <catch2/catch.hpp>

#include "kubernetes/names.h"
#include "plan/machines/survey.h"

using namespace kcluster;

namespace {

enum class NodeIs { worker, control_plane, dead_control_plane };

Json node_at(const char* name, const char* address, NodeIs kind) {
  Json node{{"metadata", {{"name", name}, {"labels", Json::object()}}}};
  node["status"]["addresses"] = {{{"type", "InternalIP"}, {"address", address}}};
  node["status"]["conditions"] = {
      {{"type", "Ready"}, {"status", kind == NodeIs::dead_control_plane ? "Unknown" : "True"}}};
  if (kind != NodeIs::worker) node["metadata"]["labels"][names::control_plane_label] = "";
  return node;
}

/// Of the members a, at 10.0.0.1, and etcd-b, at fd00::2.
std::string member_of(const std::string& node, const std::vector<Json>& nodes) {
  const std::vector<ListedMember> members{{"a", {"https://10.0.0.1:2380"}},
                                          {"etcd-b", {"https://[fd00::2]:2380"}}};
  const auto* found = MemberMatch(node, nodes).find(members);
  return found == nullptr ? "none" : found->name;
}

}  // namespace

TEST_CASE("a control plane's member is found by its name, else by its address") {
  CHECK(member_of("a", {}) == "a");
  CHECK(member_of("b", {node_at("b", "fd00::2", NodeIs::control_plane)}) == "etcd-b");
}

TEST_CASE("a control plane whose join ended before it got its label still has its member") {
  CHECK(member_of("a", {node_at("a", "10.0.0.1", NodeIs::worker),
                        node_at("old", "10.0.0.1", NodeIs::dead_control_plane)}) == "a");
}

TEST_CASE("a worker has no member, whichever address or name it has taken") {
  CHECK(member_of("w", {node_at("w", "fd00::2", NodeIs::worker)}) == "none");
  CHECK(member_of("etcd-b", {node_at("etcd-b", "fd00::2", NodeIs::worker),
                             node_at("b", "fd00::2", NodeIs::control_plane)}) == "none");
}

TEST_CASE("an old control plane does not take along the member that has its address now") {
  CHECK(member_of("old", {node_at("old", "10.0.0.1", NodeIs::dead_control_plane),
                          node_at("a", "10.0.0.1", NodeIs::worker)}) == "none");
  CHECK(member_of("old", {node_at("old", "fd00::2", NodeIs::dead_control_plane),
                          node_at("b", "fd00::2", NodeIs::control_plane)}) == "none");
}
