#include "machines/original_cluster.h"

#include <set>

#include "base/attempt.h"
#include "base/parallel.h"
#include "plan/endpoint.h"
#include "plan/pods/static_pod.h"

namespace kcluster {

std::vector<std::string> responding_originals(const Config& archived, const std::string& ca,
                                              const SnapshotContents& contents, const Ports& here) {
  constexpr std::size_t kAtOnce = 16;
  std::set<std::string> known;
  if (!archived.cluster.control_plane_endpoint.empty()) known.insert(control_plane_url(archived));
  for (const auto& member : contents.members)
    for (const auto& url : member.peer_urls)
      known.insert("https://" + host_port(url_host(url), archived.init.local_api.bind_port));
  std::vector<std::string> urls(known.begin(), known.end());
  in_parallel(urls.size(), kAtOnce, [&](std::size_t i) {
    Endpoint server{urls[i], ca};
    server.timeout = Seconds(3);
    // Even a refusal has proved the CA.
    if (!attempt([&] { return here.http(server)->get("/livez"); })) urls[i].clear();
  });
  std::erase(urls, "");
  return urls;
}

}  // namespace kcluster
