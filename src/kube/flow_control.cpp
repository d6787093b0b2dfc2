#include "kube/flow_control.h"

#include <algorithm>
#include <charconv>
#include <mutex>

#include "base/error.h"
#include "base/json_in.h"
#include "http/api_path.h"

namespace kcluster {
namespace {

constexpr int kGone = 410, kTooManyRequests = 429;
constexpr int kListAttempts = 3, kMostPages = 10000;
constexpr std::size_t kLargestList = std::size_t{512} << 20;  // bytes; 5,000 nodes have a quarter
constexpr Seconds kLongestPause{60};

class Paged : public Http {
 public:
  explicit Paged(std::shared_ptr<Http> below) : below_(std::move(below)) {}

  Response get(const std::string& path) const override {
    const auto list = ApiPath::parse(path);
    if (!list || !list->name.empty() || list->query.contains("limit")) return below_->get(path);
    auto response = all_pages(*list);
    // etcd has compacted the revision of the first page
    for (int i = 1; i < kListAttempts && response.status == kGone; ++i) response = all_pages(*list);
    return response;
  }
  Response send(const Request& request) override { return below_->send(request); }

 private:
  Response all_pages(ApiPath list) const {
    list.query["limit"] = "500";
    Json items = Json::array();
    std::size_t bytes = 0;
    for (int number = 0; number < kMostPages && bytes < kLargestList; ++number) {
      auto response = below_->get(list.listing());
      const bool only = number == 0 && response.body.find("\"continue\"") == std::string::npos;
      if (!response.ok() || only) return response;
      auto page = parse_json(response.body, TooDeep::becomes_null);
      if (!page.is_object()) return response;
      bytes += response.body.size();
      for (auto& item : page["items"]) items.push_back(std::move(item));
      list.query["continue"] = string_in(page, "/metadata/continue");
      if (!list.query["continue"].empty()) continue;
      page["items"] = std::move(items);
      response.body = page.dump();
      return response;
    }
    throw Error("the list " + list.collection() + " is too large: it has more than " +
                    std::to_string(kLargestList >> 20) + " MiB or " + std::to_string(kMostPages) +
                    " pages",
                "check what created so many objects");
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

std::shared_ptr<Http> paged(std::shared_ptr<Http> below) {
  return std::make_shared<Paged>(std::move(below));
}

std::shared_ptr<Http> throttled(std::shared_ptr<Http> below, const Clock& clock, Millis patience) {
  return std::make_shared<Throttled>(std::move(below), clock, patience);
}

}  // namespace kcluster
