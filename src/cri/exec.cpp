#include "cri/exec.h"

#include "cri/calls.h"
#include "cri/socket_line.h"

namespace kcluster {

std::string exec_in_container(const std::string& socket, const std::string& container_id,
                              const std::vector<std::string>& argv, std::stop_token stop) {
  constexpr std::chrono::seconds kLimit{30};
  runtime::v1::ExecSyncRequest request;
  request.set_container_id(container_id);
  request.set_timeout(kLimit.count());
  for (const auto& word : argv) request.add_cmd(word);
  runtime::v1::ExecSyncResponse response;
  const SocketLine line(socket, std::move(stop));
  line.check(line.call(cri_calls::exec_sync, request, response, 2 * kLimit),
             "run " + argv.front() + " in its container");
  return response.err() + response.out();
}

}  // namespace kcluster
