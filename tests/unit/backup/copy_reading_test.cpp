#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "phases/backup/copy/failures.h"
#include "phases/backup/copy/memory.h"
#include "phases/backup/copy/named_files.h"
#include "phases/backup/copy/patient_http.h"
#include "phases/backup/copy/stored_kinds.h"
#include "tests/support/copy_api.h"

namespace kcluster {

TEST_CASE("a kind is unreadable only if the copy's server says that its data is at fault") {
  CopyApi copy;
  SECTION("a wrong key") {
    copy.fail("/api/v1/secrets", 500, "unable to transform key \"/registry/secrets/a/b\"");
    CHECK(read_every_object(copy.client).unreadable.size() == 1);
  }
  SECTION("a slow etcd") {
    copy.fail("/api/v1/secrets", 500,
              GENERATE("etcdserver: request timed out", "context deadline exceeded"));
    const auto read = read_every_object(copy.client);
    CHECK(read.unreadable.empty());
    CHECK(read.not_checked.size() == 1);
  }
}

TEST_CASE("a copy that says to try again is asked again, and is never called unreadable") {
  CopyApi copy;
  const MemoryClock clock;
  const auto start = clock.now();
  copy.fail("/api/v1/secrets", GENERATE(429, 503, 504), "please try again");
  std::function<void()> check = [] {};
  const Client api(patient_http(copy.http, clock, Seconds(60), [&] { check(); }));
  SECTION("it recovers") {
    check = [&] {
      if (clock.now() > start + Seconds(40))
        copy.http->answer("/api/v1/secrets", {200, R"({"items": []})", {}});
    };
    const auto read = read_every_object(api);
    CHECK((read.unreadable.empty() && read.not_checked.empty()));
  }
  SECTION("it does not") {
    copy.fail("/api/v1/configmaps", 503, "please try again");
    const auto read = read_every_object(api);
    CHECK(read.unreadable.empty());
    CHECK(read.timed_out.size() == 2);
    CHECK(clock.now() < start + Seconds(70));
  }
  SECTION("the node's memory runs out meanwhile") {
    MemoryFiles files;
    check = [&] {
      if (clock.now() > start) files.write("/proc/meminfo", "MemAvailable:   90000 kB\n", {});
      require_memory_reserve(files);
    };
    CHECK_THROWS_AS(read_every_object(api), CopyStopped);
  }
}

TEST_CASE("a program of the copy has failed only if it has given up by itself") {
  const auto has_failed = [](int exit, const char* last_words) {
    try {
      throw_program_ended("API server", {exit, "", ""}, last_words);
    } catch (const CopyFailed&) {
      return true;
    } catch (const CopyStopped&) {
      return false;
    }
  };
  CHECK(has_failed(1, "Error: unknown flag: --retired"));
  CHECK_FALSE(has_failed(137, "Killed"));
  CHECK_FALSE(has_failed(126, "Permission denied"));
  CHECK_FALSE(has_failed(1, "PostStartHook failed: timed out waiting for the condition"));
  CHECK_FALSE(has_failed(1, "write member/wal/0.tmp: no space left on device"));
}

TEST_CASE("a copy needs more memory for each definition") {
  MemoryFiles files;
  files.write("/proc/meminfo", "MemFree: 1 kB\nMemAvailable:    1024000 kB\n", {});
  CHECK_NOTHROW(require_memory_for_copy(files, 20 << 20, 20));
  CHECK_THROWS_WITH(require_memory_for_copy(files, 20 << 20, 200),
                    Catch::Contains("needs 1120 MB"));
  CHECK(go_memory_limit(files) == "750MiB");
}

TEST_CASE("a copy gets the files that its flags and their files name, and no key of a CA") {
  const auto pod = one_mapping(R"(spec:
  containers: [{name: kube-apiserver, volumeMounts: [{name: a, mountPath: /k}]}]
  volumes: [{name: a, hostPath: {path: /host}}])",
                               "test");
  MemoryFiles node;
  const std::vector<std::string> named{"ca.crt", "sni.crt", "sni.key", "web hook.key",
                                       "rules/a.yaml"};
  for (const auto& name : named) node.write(Path("/host") / name, "text", {});
  for (const auto* name : {"/host/ca.key", "/host/rules/ca.key", "/etc/shadow"})
    node.write(name, "key", {});
  node.write("/host/admission.yaml", R"(# ca.key signs the hook's certificate
plugins: [{path: sub/hook.conf}, {staticManifestsDir: /k/rules}, {path: ../../etc/shadow}])",
             {});
  node.write("/host/sub/hook.conf", "{client-key: /k/web hook.key, loop: ../admission.yaml}", {});
  MemoryFiles copy;
  copy_named_files({"--client-ca-file", "/k/ca.crt", "--tls-sni-cert-key=/k/sni.crt,/k/sni.key:a.b",
                    "--admission-control-config-file=/k/admission.yaml", "--cert-dir=/k"},
                   pod.value(), node, "/root", copy);
  for (const auto& name : named) CHECK(copy.read(Path("/root/k") / name) == "text");
  for (const auto* name : {"/root/k/ca.key", "/root/k/rules/ca.key", "/root/etc/shadow"})
    CHECK_FALSE(copy.look(name));
}

}  // namespace kcluster
