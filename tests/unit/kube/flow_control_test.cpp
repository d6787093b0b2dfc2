#include "kube/flow_control.h"

#include <catch2/catch.hpp>

#include "host/memory_clock.h"
#include "kube/client.h"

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

TEST_CASE("a list is read in pages, and from its start again when its revision is gone") {
  const auto server = std::make_shared<Server>();
  server->answers = {page(0, "old"), {410, "", {}}, page(1, "a&b"), page(2, "")};
  CHECK(Client(paged(server)).get("/api/v1/nodes?labelSelector=a%3Db")->at("items") == Json{1, 2});
  CHECK(server->asked.at(2) == "/api/v1/nodes?labelSelector=a%3Db&limit=500");
  CHECK(server->asked.at(3) == "/api/v1/nodes?continue=a%26b&labelSelector=a%3Db&limit=500");
}

TEST_CASE("half a list is never taken for the whole, and one without an end is refused") {
  const auto server = std::make_shared<Server>();
  server->answers = {page(1, "more"), {500, "", {}}, page(1, "more")};
  CHECK(paged(server)->get("/api/v1/nodes").status == 500);
  CHECK_THROWS_WITH(paged(server)->get("/api/v1/nodes"), Catch::Contains("too large"));
}

TEST_CASE("what is not a whole list is asked for as it is") {
  const auto server = std::make_shared<Server>();
  server->answers = {page(1, "more")};
  const std::vector<std::string> paths{"", "/readyz", "/apis/apps/v1", "/api/v1/nodes/a",
                                       "/api/v1/nodes?limit=1"};
  for (const auto& path : paths) paged(server)->get(path);
  CHECK(server->asked == paths);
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

TEST_CASE("a long list can be passed on page by page") {
  const auto server = std::make_shared<Server>();
  server->answers = {page(1, "next"),
                     {200, R"({"items": [2], "metadata": {"resourceVersion": "7"}})", {}},
                     page(3, "for ever")};
  const Client api(paged(server));
  Json items;
  const auto take = [&](const Json& item) { items.push_back({item, server->asked.size()}); };
  CHECK(api.for_each("/api/v1/nodes", take) == "7");
  CHECK(items == Json::parse("[[1, 1], [2, 2]]"));
  CHECK(server->asked.at(1) == "/api/v1/nodes?continue=next&limit=100");
  CHECK_THROWS_WITH(api.for_each("/api/v1/nodes", take), Catch::Contains("too large"));
}

}  // namespace kcluster
