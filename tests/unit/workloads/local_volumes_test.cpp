#include "workloads/local_volumes.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"

namespace kcluster {

TEST_CASE("a volume goes with a node only if no other node can mount it") {
  const auto lost = [](const std::string& terms) {
    const auto node = one_mapping("metadata: {name: a, labels: {kubernetes.io/hostname: h}}", "n");
    const auto volume = one_mapping(
        "spec: {claimRef: {namespace: shop, name: data}, nodeAffinity: {required: "
        "{nodeSelectorTerms: [" +
            terms + "]}}}",
        "volume");
    return volumes_lost_with(node.value(), {volume.value()});
  };
  const auto hosts = [](const std::string& names) {
    return "{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: " + names +
           "}]}";
  };
  CHECK_THAT(lost(hosts("[h]")), Catch::Contains("the claim shop/data"));
  CHECK_FALSE(lost("{matchFields: [{key: metadata.name, operator: In, values: [a]}]}").empty());
  CHECK(lost(hosts("[h, other]")).empty());
  CHECK(lost(hosts("[h]") + ", " + hosts("[other]")).empty());
  CHECK(lost("").empty());
}

}  // namespace kcluster
