#include "phases/network/agent_calls.h"

namespace kcluster::agent {

void to_json(Json& json, const VirtualIpRequest& request) {
  json = {{"address", request.address}, {"own", request.own}, {"new", request.is_new}};
}

void from_json(const Json& json, VirtualIpRequest& request) {
  request = {json.at("address"), json.at("own"), json.at("new")};
}

}  // namespace kcluster::agent
