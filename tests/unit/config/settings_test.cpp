#include <catch2/catch.hpp>

#include "config/settings.h"

using namespace kcluster;

TEST_CASE("--set types a value by its key") {
  Json settings;
  for (const auto* each :
       {"apiServer.extraArgs.v=4", "apiServer.extraArgs.feature-gates=A=true,B=false",
        "apiServer.certSANs=a,b", "kubelet.maxPods=77", "kubelet.evictionHard.memory.available=5%",
        "kubelet.featureGates.X=true", "etcd.local.imageTag=3.10"})
    set_setting(settings, each);
  CHECK(Json(flat_settings(settings)) == Json::parse(R"({
    "apiServer.extraArgs.v": "4", "apiServer.extraArgs.feature-gates": "A=true,B=false",
    "apiServer.certSANs": ["a", "b"], "kubelet.maxPods": 77, "kubelet.featureGates.X": true,
    "kubelet.evictionHard.memory.available": "5%", "etcd.local.imageTag": "3.10"})"));
  CHECK(settings["kubelet"]["evictionHard"].contains("memory.available"));
}

TEST_CASE("a flag that is set again keeps its place, and --unset removes it") {
  Json settings;
  for (const auto* each : {"a=1", "b=2", "c=3", "a=4"})
    set_setting(settings, std::string("scheduler.extraArgs.") + each);
  unset_setting(settings, "scheduler.extraArgs.b");
  CHECK(settings["scheduler"]["extraArgs"] ==
        Json::parse(R"([{"name": "a", "value": "4"}, {"name": "c", "value": "3"}])"));
}

TEST_CASE("a bad --set is refused with its cause") {
  const auto [assignment, says] = GENERATE(Catch::Generators::table<std::string, std::string>(
      {{"kubelet.maxPods", "KEY=VALUE"},
       {"kubelet.maxpod=1", "unknown key \"maxpod\""},
       {"kubelet.maxPods=", "needs a value"},
       {"clusterName.x=1", "has no key"},
       {"apiServer.extraVolumes.a=/b", "takes a mapping"},
       {"kubelet=1", "takes a mapping"}}));
  Json settings;
  CHECK_THROWS_WITH(set_setting(settings, assignment), Catch::Contains(says));
}
