#include <catch2/catch.hpp>

#include "http/api_path.h"
#include "http/memory_http.h"
#include "kube/client.h"

namespace kcluster {
namespace {

constexpr std::size_t kMebibyte = 1U << 20;
constexpr const char* kSecrets = "/api/v1/secrets";

/// Serves a list of objects of one size, and honours `limit` and `continue`.
struct ListServer : Http {
  ListServer(std::size_t count_, std::size_t bytes) : count(count_), padding(bytes, 'x') {}

  Response get(const std::string& path) const override {
    auto query = ApiPath::parse(path).value().query;
    const auto first = std::stoul("0" + query["continue"]);
    const auto limit = query.contains("limit") ? std::stoul(query["limit"]) : count;
    const auto end = std::min(first + limit, count);
    std::string items;
    for (auto number = first; number < end; ++number)
      items += std::string(number == first ? "" : ",") + R"({"metadata": {"name": ")" +
               std::to_string(number) + R"("}, "padding": ")" + padding + "\"}";
    pages.push_back(end - first);
    const Json metadata{{"resourceVersion", "7"},
                        {"continue", end < count ? std::to_string(end) : ""}};
    return {200, R"({"metadata": )" + metadata.dump() + R"(, "items": [)" + items + "]}", {}};
  }
  Response send(const Request& request) override { return get(request.path); }

  std::size_t count;
  std::string padding;
  mutable std::vector<std::size_t> pages;  ///< how many objects each response had
};

/// Gives its responses in order, and the last one for ever.
struct ScriptedServer : Http {
  std::vector<Response> responses;
  mutable std::vector<std::string> asked;

  Response get(const std::string& path) const override {
    asked.push_back(path);
    return responses.at(std::min(asked.size(), responses.size()) - 1);
  }
  Response send(const Request& request) override { return get(request.path); }
};

Response page_with(int item, const char* next) {
  return {200, Json{{"items", {item}}, {"metadata", {{"continue", next}}}}.dump(), {}};
}

std::size_t count_items(const Client& api) {
  std::size_t count = 0;
  CHECK(api.for_each(kSecrets, [&](const Json&) { ++count; }));
  return count;
}

}  // namespace

TEST_CASE("list and get read a collection in pages, through any connection") {
  const auto server = std::make_shared<ListServer>(1100, 1);
  CHECK(Client(server).list(kSecrets).size() == 1100);
  CHECK(server->pages == std::vector<std::size_t>{500, 500, 100});
  CHECK(Client(server).get(kSecrets)->at("items").back()["metadata"]["name"] == "1099");
  CHECK(server->pages.size() == 6);
}

TEST_CASE("for_each takes few large objects at a time, and many small ones") {
  constexpr std::size_t kLarge = kMebibyte / 2;
  const auto large = std::make_shared<ListServer>(40, kLarge);
  CHECK(count_items(Client(large)) == 40);
  CHECK(std::ranges::max(large->pages) * kLarge <= 10 * kMebibyte);
  const auto small = std::make_shared<ListServer>(2000, 1);
  CHECK(count_items(Client(small)) == 2000);
  CHECK(small->pages.size() <= 5);
}

TEST_CASE("a dry run sees every page, and what it has created once") {
  const auto dry = std::make_shared<MemoryHttp>(std::make_shared<ListServer>(600, 1));
  dry->put("/api/v1/namespaces/a/secrets/new", {{"metadata", {{"name", "new"}}}});
  CHECK(count_items(Client(dry)) == 601);
  CHECK(Client(dry).list(kSecrets).size() == 601);
}

TEST_CASE("a list is read from its start again when its revision is gone") {
  const auto server = std::make_shared<ScriptedServer>();
  server->responses = {page_with(0, "old"), {410, "", {}}, page_with(1, "a&b"), page_with(2, "")};
  CHECK(Client(server).get("/api/v1/nodes?labelSelector=a%3Db")->at("items") == Json{1, 2});
  CHECK(server->asked.at(2) == "/api/v1/nodes?labelSelector=a%3Db&limit=500");
  CHECK(server->asked.at(3) == "/api/v1/nodes?continue=a%26b&labelSelector=a%3Db&limit=500");
}

TEST_CASE("half a list is never taken for the whole, and one without an end is refused") {
  const auto server = std::make_shared<ScriptedServer>();
  server->responses = {page_with(1, "more"), {500, "", {}}, page_with(1, "more")};
  CHECK_THROWS_WITH(Client(server).list(kSecrets), Catch::Contains("500"));
  CHECK_THROWS_WITH(Client(server).list(kSecrets), Catch::Contains("too large"));
  CHECK_THROWS_WITH(Client(server).for_each(kSecrets, [](const Json&) {}),
                    Catch::Contains("too large"));
}

TEST_CASE("what is not a whole list is asked for as it is") {
  const auto server = std::make_shared<ScriptedServer>();
  server->responses = {page_with(1, "more")};
  const std::vector<std::string> paths{"", "/readyz", "/apis/apps/v1", "/api/v1/nodes/a",
                                       "/api/v1/nodes?limit=1"};
  for (const auto& path : paths) CHECK(Client(server).get(path));
  CHECK(server->asked == paths);
}

TEST_CASE("for_each passes on each page before it asks for the next") {
  const auto server = std::make_shared<ScriptedServer>();
  server->responses = {page_with(1, "next"),
                       {200, R"({"items": [2], "metadata": {"resourceVersion": "7"}})", {}}};
  Json items;
  const auto take = [&](const Json& item) { items.push_back({item, server->asked.size()}); };
  CHECK(Client(server).for_each(kSecrets, take) == "7");
  CHECK(items == Json::parse("[[1, 1], [2, 2]]"));
}

}  // namespace kcluster
