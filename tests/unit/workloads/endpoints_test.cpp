#include "workloads/endpoints.h"

#include <catch2/catch.hpp>

using namespace kcluster;

TEST_CASE("only the open watches of EndpointSlices count as their watchers") {
  CHECK(endpoint_watchers(R"(# TYPE apiserver_longrunning_requests gauge
apiserver_longrunning_requests{resource="endpoints",scope="cluster",verb="WATCH",version="v1"} 2
apiserver_longrunning_requests{resource="endpointslices",scope="cluster",verb="WATCH",version="v1"} 6
apiserver_longrunning_requests{resource="endpointslices",scope="namespace",verb="WATCH"} 11
apiserver_request_total{code="200",resource="endpointslices",verb="WATCH"} 40
)") == 17);
  CHECK(endpoint_watchers("") == 0);
}
