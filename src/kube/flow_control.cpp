#include "kube/flow_control.h"

#include <algorithm>
#include <charconv>
#include <mutex>

#include "http/api_path.h"
#include "http/transfer_errors.h"

namespace kcluster {
namespace {

constexpr int kTooManyRequests = 429;
constexpr Seconds kLongestPause{60};

class FittingPages : public Http {
 public:
  explicit FittingPages(std::shared_ptr<Http> below) : below_(std::move(below)) {}

  Response get(const std::string& path) const override {
    try {
      return below_->get(path);
    } catch (const ResponseTooLarge&) {
      const auto shorter = shorter_page(path);
      if (!shorter) throw;
      return get(*shorter);
    }
  }
  Response send(const Request& request) override { return below_->send(request); }

 private:
  /// Returns nullopt unless the path asks for a page of several items.
  static std::optional<std::string> shorter_page(const std::string& path) {
    constexpr unsigned kDivisor = 25;  // from 500 items to 20, which fit whatever their size
    auto list = ApiPath::parse(path);
    if (!list || !list->name.empty()) return std::nullopt;
    auto& limit = list->query["limit"];
    unsigned items = 0;
    std::from_chars(limit.data(), limit.data() + limit.size(), items);
    if (items <= 1) return std::nullopt;
    limit = std::to_string(std::max(items / kDivisor, 1U));
    return list->listing();
  }

  std::shared_ptr<Http> below_;
};

/// Zero if the response asks for none.
Seconds pause_of(const Response& response) {
  const auto header = response.headers.find("retry-after");
  if (response.status != kTooManyRequests || header == response.headers.end()) return {};
  unsigned seconds = 0;
  std::from_chars(header->second.data(), header->second.data() + header->second.size(), seconds);
  return std::min(Seconds(seconds), kLongestPause);
}

class Throttled : public Http {
 public:
  Throttled(std::shared_ptr<Http> below, const Clock& clock, Millis patience)
      : below_(std::move(below)), clock_(clock), patience_(patience) {}

  Response get(const std::string& path) const override {
    return perform("GET", path, [&] { return below_->get(path); });
  }
  Response send(const Request& request) override {
    return perform(request.method, request.path, [&] { return below_->send(request); });
  }

 private:
  using Call = std::function<Response()>;
  struct Answer {
    Response response;
    Time at;
    Time retry() const { return at + pause_of(response); }
    bool stands(Time now) const { return at <= now && now < retry(); }
  };

  Response perform(const std::string& method, const std::string& path, const Call& call) const {
    const auto resource = ApiPath::parse(path);
    if (!resource) return call();
    // one pod's eviction must not hold up the next one's
    const auto end = clock_.now() + (resource->subresource == "eviction" ? Millis{} : patience_);
    auto answer = once(method + path, call);
    while (answer.retry() > answer.at && answer.retry() <= end) {
      clock_.await("the API server", 2 * kLongestPause, [&]() -> std::optional<std::string> {
        if (!answer.stands(clock_.now())) return std::nullopt;
        return "it is busy and asked for a pause";
      });
      answer = once(method + path, call);
    }
    return std::move(answer.response);
  }

  Answer once(const std::string& key, const Call& call) const {
    std::unique_lock hold(lock_);
    std::erase_if(paused_, [&](const auto& each) { return !each.second.stands(clock_.now()); });
    if (paused_.contains(key)) return paused_.at(key);
    hold.unlock();
    Answer answer{call(), clock_.now()};
    hold.lock();
    if (answer.retry() > answer.at) paused_[key] = answer;
    return answer;
  }

  std::shared_ptr<Http> below_;
  const Clock& clock_;
  Millis patience_;
  mutable std::mutex lock_;
  mutable std::map<std::string, Answer> paused_;
};

}  // namespace

std::shared_ptr<Http> with_fitting_pages(std::shared_ptr<Http> below) {
  return std::make_shared<FittingPages>(std::move(below));
}

std::shared_ptr<Http> throttled(std::shared_ptr<Http> below, const Clock& clock, Millis patience) {
  return std::make_shared<Throttled>(std::move(below), clock, patience);
}

}  // namespace kcluster
