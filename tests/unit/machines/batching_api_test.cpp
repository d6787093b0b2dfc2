#include "machines/transport/batching_api.h"

#include <atomic>
#include <catch2/catch.hpp>
#include <thread>

#include "base/attempt.h"
#include "base/parallel.h"

namespace kcluster {
namespace {

/// Each call takes a moment. It returns a request's path, and no response for "/lost".
struct SlowConnection : Http {
  std::atomic<int> calls = 0;

  std::vector<Response> exchange(const std::vector<Request>& requests) {
    ++calls;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));  // NOLINT: real threads must queue
    std::vector<Response> responses;
    for (const auto& each : requests)
      responses.push_back({each.path == "/lost" ? 0 : 201, each.path});
    return responses;
  }
  Response get(const std::string& path) const override { return {200, path}; }
  Response send(const Request& request) override { return exchange({request}).front(); }
};

}  // namespace

TEST_CASE("writes that wait for the connection share a call, and each gets its own response") {
  constexpr std::size_t kWrites = 64, kLost = 20;
  const auto connection = std::make_shared<SlowConnection>();
  const auto api = batching_api(
      connection, [&](const std::vector<Request>& batch) { return connection->exchange(batch); });
  const auto path_of = [](std::size_t i) { return i == kLost ? "/lost" : "/" + std::to_string(i); };
  std::vector<Attempt<Response>> results(kWrites);
  in_parallel(kWrites, 8, [&](std::size_t i) {
    results[i] = attempt([&] { return api->send({"POST", path_of(i)}); });
  });
  for (std::size_t i = 0; i < kWrites; ++i)
    CHECK((i == kLost ? results[i].silence : results[i] && results[i]->body == path_of(i)));
  CHECK(connection->calls < int{kWrites});
}

}  // namespace kcluster
