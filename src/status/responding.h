#pragma once
#include <string>
#include <vector>

#include "ports/read_ports.h"

namespace kcluster {

/// The indexes of those API servers that respond within three seconds, in order. A refusal counts,
/// since the server has proved its certificate by then.
std::vector<std::size_t> responding_endpoints(std::vector<Endpoint> servers, const Dial& dial);

/// Those of the URLs at which an API server with that CA responds.
std::vector<std::string> responding_servers(const std::vector<std::string>& urls,
                                            const std::string& ca, const Dial& dial);

}  // namespace kcluster
