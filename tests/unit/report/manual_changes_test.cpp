#include "report/manual_changes.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"

using namespace kcluster;
using Kind = ManualChange::Kind;

namespace {

ManualChange change(Kind kind, std::string name, std::string here) {
  return {"kube-apiserver",
          kind,
          std::move(name),
          std::nullopt,
          std::move(here),
          ChangeRule::stays,
          true,
          ""};
}

}  // namespace

TEST_CASE("a change that stays is told with its value and what is configured") {
  const std::vector one{change(Kind::flag, "audit-log-maxage", "30")};
  CHECK(change_lines(one) ==
        "kept on this node: kube-apiserver --audit-log-maxage=30 (configuration: not set)\n");
  ManualChange data{"etcd",
                    Kind::volume,
                    "etcd-data",
                    "/var/lib/etcd at /var/lib/etcd",
                    "/restored at /var/lib/etcd",
                    ChangeRule::data,
                    true,
                    "etcd's data is there"};
  CHECK(change_lines(std::vector{data}) ==
        "kept on this node: etcd volume etcd-data /restored at /var/lib/etcd (configuration: "
        "/var/lib/etcd at /var/lib/etcd); never changed by an upgrade: etcd's data is there\n");
}

TEST_CASE("a change that goes is told with the reason, one that was taken out as not set") {
  auto gone = change(Kind::flag, "v", "4");
  gone.kept = false;
  gone.why = "--reset-manual-changes";
  CHECK(change_lines(std::vector{gone}) ==
        "set as configured: kube-apiserver --v=4 (configuration: not set); reason: "
        "--reset-manual-changes\n");
  auto out = change(Kind::flag, "profiling", "");
  out.here.reset();
  out.configured = "false";
  CHECK(change_words(out) == "kube-apiserver --profiling not set (configuration: false)");
}

TEST_CASE("secrets in flags and variables are masked in words and JSON") {
  const std::vector changes{change(Kind::environment, "DB_PASSWORD", "hunter2 and more"),
                            change(Kind::flag, "webhook", "https://me:hunter2@example.com/x"),
                            change(Kind::flag, "oidc-client-secret", "hunter2")};
  CHECK(change_lines(changes).find("hunter2") == std::string::npos);
  CHECK(to_json(changes).dump().find("hunter2") == std::string::npos);
}
