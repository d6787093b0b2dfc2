#include "kube/pause_pod.h"

#include <catch2/catch.hpp>

#include "tests/support/fake_api.h"

namespace kcluster {
namespace {

/// As the API server frames it: an empty message on stdout, then the Status on channel 3.
Response exec_stream(const Json& status) {
  const auto text = status.dump();
  return {101, "\x82\x01\x01\x82\x7b\x03" + text + "\x88\x02\x03\xe8", {}};
}

}  // namespace

TEST_CASE("exec passes if its stream reaches the container, whatever the command does there") {
  FakeApi api;
  api.scripted = {exec_stream({{"status", "Success"}}),
                  exec_stream({{"message", "error executing command in container: no such file"}}),
                  FakeApi::status(403, "Forbidden", "a policy forbids exec"),
                  exec_stream({{"message", "dial tcp 127.0.0.1:43725: connection refused"}}),
                  FakeApi::status(400, "BadRequest", "Upgrade request required"),
                  {502, "<html>", {}}};
  for (const auto* expected : {"", "", "", "dial tcp 127.0.0.1:43725: connection refused",
                               "Upgrade request required", "the response has the status 502"})
    CHECK(exec_error("a", api) == expected);
}

}  // namespace kcluster
