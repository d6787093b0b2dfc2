#include "phases/setup/agent_calls.h"

namespace kcluster::agent {

void to_json(Json& json, const FetchRequest& request) {
  json = {{"url", request.url},
          {"path", request.path},
          {"ca", request.ca},
          {"accept", request.accept},
          {"headers", request.headers}};
  if (request.proxy) json["proxy"] = request.proxy->reveal();
}

void from_json(const Json& json, FetchRequest& request) {
  request = {json.at("url"), json.at("path"), json.at("ca"), json.at("accept"),
             json.at("headers").get<Words>()};
  if (json.contains("proxy"))
    request.proxy = std::make_shared<const Secret>(json["proxy"].get<std::string>());
}

void to_json(Json& json, const Fetched& fetched) {
  if (fetched.failure)
    json = {{"failure", *fetched.failure}, {"unreachable", fetched.unreachable}};
  else
    json = {{"status", fetched.status}, {"body", fetched.body}, {"challenge", fetched.challenge}};
}

void from_json(const Json& json, Fetched& fetched) {
  if (json.contains("failure"))
    fetched = {.failure = json["failure"].get<std::string>(),
               .unreachable = json.at("unreachable")};
  else
    fetched = {json.at("status"), json.at("body"), json.at("challenge")};
}

}  // namespace kcluster::agent
