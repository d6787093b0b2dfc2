#include "kube/flow_control.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "http/transfer_errors.h"
#include "kube/client.h"
#include "tests/support/scripted_http.h"

namespace kcluster {
namespace {

/// Gives its answers in order, and the last one for ever.
struct Server : Http {
  std::vector<Response> answers;
  mutable std::vector<std::string> asked;

  Response get(const std::string& path) const override {
    asked.push_back(path);
    return answers.at(std::min(asked.size(), answers.size()) - 1);
  }
  Response send(const Request& request) override { return get(request.path); }
};

Response page(int item, const char* next) {
  return {200, Json{{"items", {item}}, {"metadata", {{"continue", next}}}}.dump(), {}};
}

Response busy(const char* seconds) { return {429, "", {{"retry-after", seconds}}}; }

}  // namespace

TEST_CASE("a page that is too large for one response is asked for with fewer items") {
  const ScriptedHttp::Line too_large = [](const Request&) -> Response {
    throw ResponseTooLarge("it is too large");
  };
  const auto server = std::make_shared<ScriptedHttp>(
      std::vector{too_large, ScriptedHttp::says(200, page(1, "").body), too_large, too_large,
                  too_large, too_large});
  const Client api(with_fitting_pages(server));
  CHECK(api.list("/api/v1/secrets").size() == 1);
  CHECK(server->heard().at(1).path == "/api/v1/secrets?limit=20");
  CHECK_THROWS_AS(api.list("/api/v1/secrets"), ResponseTooLarge);
  CHECK(server->heard().back().path == "/api/v1/secrets?limit=1");
  CHECK_THROWS_AS(api.get("/api/v1/nodes/a"), ResponseTooLarge);
  CHECK(server->finished());
}

TEST_CASE("a request is repeated once its Retry-After has passed") {
  const auto server = std::make_shared<Server>();
  server->answers = {busy("2"), busy("3"), page(1, "")};
  MemoryClock clock;
  const auto began = clock.now();
  CHECK(throttled(server, clock, Seconds(10))->get("/api/v1/nodes").ok());
  CHECK(clock.now() - began >= Seconds(5));
}

TEST_CASE("a caller that keeps asking reaches a busy server only as often as that allows") {
  const auto server = std::make_shared<Server>();
  server->answers = {busy("5")};
  MemoryClock clock;
  const Client api(throttled(server, clock, Seconds(GENERATE(1, 10))), {&clock, Seconds(60)});
  CHECK_THROWS_WITH(api.get("/api/v1/nodes"), Catch::Contains("429"));
  CHECK(server->asked.size() >= 11);
  CHECK(server->asked.size() <= 15);
}

}  // namespace kcluster
