#include "cli/command_log.h"

#include <catch2/catch.hpp>

#include "host/real_files.h"
#include "http/memory_http.h"
#include "tests/support/temp_folder.h"

namespace kcluster {
namespace {

using Catch::Contains;

struct Logs {
  std::shared_ptr<CommandLog> start(const std::string& command) {
    now += Seconds(1);
    return std::make_shared<CommandLog>(command, [](std::string text) { return text; });
  }
  std::shared_ptr<CommandLog> kept(const std::string& command) {
    auto log = start(command);
    log->keep(directory, command, now);
    return log;
  }
  Path newest() const { return directory / files.list(directory).value().back(); }
  std::string text() const { return files.read(newest()).value(); }

  TempFolder temp;
  Path directory = temp.path() / "logs";
  RealFiles files;
  Time now = Time(Seconds(1800000000));
};

TEST_CASE("the log says when a phase ran, and makes up no times for other work") {
  Logs logs;
  const auto log = logs.kept("kcluster etcd backup");
  const auto now = std::chrono::steady_clock::now();
  log->event({.kind = Event::Kind::ended, .subject = "phase", .text = "a", .from = now, .to = now});
  log->event({Event::Kind::ended, "backup", "saved and verified"});
  CHECK_THAT(logs.text(), Contains("[phase] a (ran from ") && Contains("saved and verified\n"));
}

TEST_CASE("a log file is private, and has what happened before the first change") {
  Logs logs;
  const auto log = logs.start("kcluster init");
  log->event({Event::Kind::warning, "Swap", "swap is on"});
  CHECK_FALSE(logs.files.look(logs.directory));
  log->keep(logs.directory, "kcluster init", logs.now);
  log->succeeded();
  CHECK_THAT(logs.text(), Contains("kcluster init\n") && Contains("[Swap] swap is on\n") &&
                              Contains("exit code 0\n"));
  CHECK(logs.files.look(logs.newest())->mode == 0600);
  CHECK(logs.files.look(logs.directory)->mode == 0700);
}

TEST_CASE("a log has API writes, but no reads, bodies or tokens") {
  Logs logs;
  const auto log = logs.kept("kcluster token create");
  const auto api = logged(std::make_shared<MemoryHttp>(), "https://api", log);
  api->get("/api/v1/nodes");
  api->send({"POST", "/api/v1/namespaces", R"({"metadata": {"name": "in-the-body"}})"});
  log->failed(Error("abcdef.0123456789abcdef was rejected"));
  CHECK_THAT(logs.text(),
             Contains("POST https://api/api/v1/namespaces (201)") && Contains("was rejected"));
  CHECK_THAT(logs.text(),
             !Contains("nodes") && !Contains("in-the-body") && !Contains("0123456789abcdef"));
}

TEST_CASE("a frequent command replaces only its own old logs") {
  Logs logs;
  logs.kept("kcluster upgrade apply");
  const auto upgrade = logs.newest();
  logs.files.write(logs.directory / "1-etcd-backup.log", "somebody's notes", {0600});
  for (int i = 0; i < 25; ++i) logs.kept("kcluster etcd backup");
  CHECK(logs.files.list(logs.directory)->size() == 22);
  CHECK(logs.files.look(upgrade));
  CHECK(logs.files.look(logs.directory / "1-etcd-backup.log"));
}

TEST_CASE("a failure is quoted until the same command has run again") {
  Logs logs;
  logs.kept("kcluster upgrade apply")->failed(Error("etcd has no leader", "start it"));
  logs.kept("kcluster etcd backup")
      ->event({Event::Kind::warning, "peer", "a\nb [error] error: forged"});
  CHECK(last_failure(logs.directory, logs.files).value().error == "etcd has no leader");
  logs.kept("kcluster upgrade apply")->succeeded();
  CHECK_FALSE(last_failure(logs.directory, logs.files));
}

TEST_CASE("a log that cannot be created does not fail its command") {
  Logs logs;
  logs.files.write(logs.directory, "a file", {0600});
  CHECK_NOTHROW(logs.kept("kcluster reset")->succeeded());
  CHECK(logs.files.read(logs.directory) == "a file");
}

}  // namespace
}  // namespace kcluster
