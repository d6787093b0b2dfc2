#include "plan/reconfigure/endpoint.h"

#include "base/error.h"
#include "config/syntax.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"

namespace kcluster {

EndpointPlan plan_endpoint(const std::string& wanted, const SeenEndpointNode& node) {
  const auto parsed = parse_host_port(wanted);
  if (!parsed)
    throw Error("\"" + wanted + "\" is not a valid endpoint",
                "use HOST:PORT; HOST is an IP address or a lower-case DNS name", Exit::usage);
  EndpointPlan plan;
  plan.host = parsed->host;
  auto whole = *parsed;
  if (whole.port.empty()) whole.port = std::to_string(ports::apiserver);
  plan.endpoint = whole.text();
  plan.url = "https://" + plan.endpoint;
  plan.node = node;
  plan.api = {paths::admin_conf, paths::super_admin_conf, node.local_url};
  return plan;
}

}  // namespace kcluster
