#include "status/responding.h"

#include <numeric>

#include "base/attempt.h"
#include "base/parallel.h"

namespace kcluster {

std::vector<std::size_t> responding_endpoints(std::vector<Endpoint> servers, const Dial& dial) {
  constexpr std::size_t kServersAtOnce = 16;
  constexpr Millis kProbeTimeout{3000};
  std::vector<std::size_t> found(servers.size());
  std::iota(found.begin(), found.end(), 0);
  const auto silent = servers.size();
  in_parallel(servers.size(), kServersAtOnce, [&](std::size_t i) {
    servers[i].timeout = kProbeTimeout;
    if (!attempt([&] { return dial(servers[i])->get("/livez"); })) found[i] = silent;
  });
  std::erase(found, silent);
  return found;
}

std::vector<std::string> responding_servers(const std::vector<std::string>& urls,
                                            const std::string& ca, const Dial& dial) {
  std::vector<Endpoint> servers;
  for (const auto& url : urls) servers.push_back({url, ca});
  std::vector<std::string> found;
  for (const auto i : responding_endpoints(std::move(servers), dial)) found.push_back(urls[i]);
  return found;
}

}  // namespace kcluster
