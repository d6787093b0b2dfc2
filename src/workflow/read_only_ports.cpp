#include "workflow/read_only_ports.h"

#include "base/error.h"
#include "cri/memory_cri.h"
#include "etcd/memory_etcd.h"

namespace kcluster {
namespace {

/// Reviews, such as SelfSubjectAccessReview, are questions that are sent with POST.
bool stores_something(const Request& request) {
  return request.method != "GET" && request.path.find("dryRun=") == std::string::npos &&
         !request.path.ends_with("reviews");
}

class WatchedHttp : public Http {
 public:
  WatchedHttp(std::shared_ptr<Http> peer, std::function<void(const Request&)> before_write)
      : peer_(std::move(peer)), before_write_(std::move(before_write)) {}

  Response get(const std::string& path) const override { return peer_->get(path); }
  Response send(const Request& request) override {
    if (stores_something(request)) before_write_(request);
    return peer_->send(request);
  }

 private:
  std::shared_ptr<Http> peer_;
  std::function<void(const Request&)> before_write_;
};

void refuse_write(const Request&) {
  throw Error("a dry run tried to change the cluster; nothing was changed",
              "this is a bug in kcluster; please report it");
}

}  // namespace

std::shared_ptr<Http> before_writes(std::shared_ptr<Http> peer,
                                    std::function<void(const Request&)> call) {
  return std::make_shared<WatchedHttp>(std::move(peer), std::move(call));
}

ReadOnlyPorts::ReadOnlyPorts(Ports& real)
    : files_(&real.files),
      system_(&real.system),
      ports_{files_,
             system_,
             real.clock,
             real.report,
             [&real](const Endpoint& peer) { return before_writes(real.http(peer), refuse_write); },
             [&real](const std::string& socket) {
               return std::make_shared<MemoryCri>(real.cri(socket));
             },
             real.environment,
             real.tell,
             [&real](const EtcdAccess& access) {
               return std::make_shared<MemoryEtcd>(real.etcd(access));
             }} {}

}  // namespace kcluster
