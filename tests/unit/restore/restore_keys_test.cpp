#include "phases/restore/keys.h"

#include <catch2/catch.hpp>

#include "base/yaml.h"
#include "host/memory_files.h"
#include "kubernetes/paths.h"
#include "manifest/encryption.h"
#include "manifest/static_pod.h"
#include "phases/encryption/change.h"
#include "phases/encryption/keys.h"

namespace kcluster {
namespace {

constexpr const char* kPod = R"(
spec:
  containers:
  - {name: sidecar, image: "busybox:1", command: [sleep]}
  - name: kube-apiserver
    command: [kube-apiserver]
)";
constexpr const char* kOwnPod = R"(
spec:
  containers:
  - name: kube-apiserver
    command: [kube-apiserver, --encryption-provider-config, /enc/keys.yaml]
    volumeMounts: [{name: enc, mountPath: /enc}]
  volumes: [{name: enc, hostPath: {path: /srv/enc}}]
---
a: second document that the kubelet ignores
)";

EncryptionProvider key_of_day(int day) {
  return make_encryption_key("secretbox", Time(std::chrono::days(day)));
}

void encrypt(const EncryptionProvider& key, Files& files) {
  write_encryption_file({key, identity_provider()}, files);
  files.write(manifest_path("kube-apiserver"), write_yaml(encrypting_pod(*one_mapping(kPod, "it"))),
              {0600});
}

void encrypt_by_hand(const EncryptionProviders& providers, Files& files) {
  files.write("/srv/enc/keys.yaml", encryption_text(providers).reveal(), {0600});
  files.write(manifest_path("kube-apiserver"), kOwnPod, {0600});
}

}  // namespace

TEST_CASE("data from before a rotation gets its retired key back, and the new key still writes") {
  MemoryFiles node;
  const auto old = key_of_day(1), fresh = key_of_day(2);
  encrypt(old, node);
  encrypt(fresh, node);
  add_keys({stored_form(old), ""}, nullptr, node, {});
  const auto now = present_encryption(node);
  CHECK(written_form(now) == stored_form(fresh));
  CHECK(contains_key(now, old));
}

TEST_CASE("a node that can read the data is left alone") {
  MemoryFiles node;
  node.write(manifest_path("kube-apiserver"), kPod, {0600});
  const auto changes = node.changes().size();
  add_keys({""}, nullptr, node, {});
  CHECK(node.changes().size() == changes);
}

TEST_CASE("an EncryptionConfiguration of the user's own is checked but never changed") {
  MemoryFiles node, archive;
  const auto old = key_of_day(1);
  encrypt_by_hand({old}, archive);
  encrypt_by_hand({key_of_day(2), old}, node);
  CHECK_NOTHROW(require_keys({stored_form(old)}, &archive, node));
  CHECK_THROWS_WITH(require_keys({""}, &archive, node), Catch::Contains("identity provider"));
  encrypt_by_hand({key_of_day(1)}, node);  // another key under the same name
  CHECK_THROWS_WITH(require_keys({stored_form(old)}, &archive, node),
                    Catch::Contains("/srv/enc/keys.yaml lacks the secretbox key " + old.key_name));
}

}  // namespace kcluster
