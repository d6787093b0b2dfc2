#include "machines/transport/batching_api.h"

#include <future>
#include <mutex>
#include <utility>

#include "base/error.h"

namespace kcluster {
namespace {

class BatchingApi : public Http {
 public:
  BatchingApi(std::shared_ptr<Http> single, SendBatch send_batch)
      : single_(std::move(single)), send_batch_(std::move(send_batch)) {}

  Response get(const std::string& path) const override { return single_->get(path); }

  Response send(const Request& request) override {
    const auto [batch, index] = add_to_open_batch(request);
    if (index == 0) {
      const std::lock_guard turn(sending_);
      close_open_batch();
      batch->task(batch->requests);
    }
    auto response = batch->responses.get().at(index);
    if (response.status == 0) throw Silence(response.body);
    return response;
  }

 private:
  /// The thread of its first request sends it. A failure of the call reaches all of its threads.
  struct Batch {
    std::packaged_task<std::vector<Response>(const std::vector<Request>&)> task;
    std::shared_future<std::vector<Response>> responses = task.get_future();
    std::vector<Request> requests = {};
  };

  std::vector<Response> exchange(const std::vector<Request>& requests) const {
    return requests.size() == 1 ? std::vector{single_->send(requests.front())}
                                : send_batch_(requests);
  }

  std::pair<std::shared_ptr<Batch>, std::size_t> add_to_open_batch(const Request& request) {
    const std::lock_guard held(adding_);
    if (!open_)
      open_ = std::make_shared<Batch>(Batch{decltype(Batch::task)(
          [this](const std::vector<Request>& requests) { return exchange(requests); })});
    open_->requests.push_back(request);
    return {open_, open_->requests.size() - 1};
  }

  void close_open_batch() {
    const std::lock_guard held(adding_);
    open_.reset();
  }

  std::shared_ptr<Http> single_;
  SendBatch send_batch_;
  std::mutex adding_, sending_;
  std::shared_ptr<Batch> open_;
};

}  // namespace

std::shared_ptr<Http> batching_api(std::shared_ptr<Http> single, SendBatch send_batch) {
  return std::make_shared<BatchingApi>(std::move(single), std::move(send_batch));
}

}  // namespace kcluster
