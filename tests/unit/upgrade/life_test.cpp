// Every operation after every other, also after one that was killed. tests/live/random_life_test.py
// runs longer sequences on real nodes.
#include <catch2/catch.hpp>
#include <random>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kube/client.h"
#include "kube/cluster_info.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "manifest/static_pod.h"
#include "node/certs/authority.h"
#include "node/rest.h"
#include "phases/certs/rotate_cluster.h"
#include "phases/restore/workflow.h"
#include "status/health_probes.h"
#include "tests/unit/upgrade/life_operations.h"

using namespace kcluster;

namespace {

using SecretNames = std::set<std::string>;
constexpr const char* kLifeSecrets = "/api/v1/namespaces/default/secrets";

/// A simulated cluster, and which Secrets it may have by what was done to it.
struct ModelledCluster {
  ModelledCluster() { settle(); }
  explicit ModelledCluster(const ModelledCluster* parent)
      : cluster(&parent->cluster), model(parent->model) {}

  /// Whether it succeeded. Throws Crash if the process dies.
  bool perform(const LifeOperation& operation, unsigned last_change = ~0u) {
    using Data = LifeOperation::Data;
    const auto before = model.possible;
    const auto target = operation.data == Data::kept       ? before
                        : operation.data == Data::restored ? model.in_backup
                                                           : model.before_restores;
    if (operation.data == Data::restored)
      model.before_restores.insert(before.begin(), before.end());
    if (operation.name() == "etcd backup") model.in_backup.insert(before.begin(), before.end());
    model.possible.insert(target.begin(), target.end());
    try {
      cluster.run(operation.command, operation.run, std::make_shared<Life>(last_change));
    } catch (const Error& error) {
      refusal = render(error);
      CHECK_THAT(refusal, Catch::Contains("try: "));
      return false;
    }
    model.possible = target;
    if (operation.name() == "etcd backup") model.in_backup = before;
    return true;
  }

  /// It succeeds, or is refused without a change to the node's configuration.
  void step(const LifeOperation& operation) {
    const auto before = configuration();
    if (perform(operation)) return;
    INFO(refusal);
    CHECK(configuration() == before);
  }

  std::size_t configuration(const Path& path = paths::kubernetes) const {
    const auto stat = cluster.files.look(path);
    if (stat->kind != Stat::Kind::folder)
      return std::hash<std::string>()(path.string() + *cluster.files.read(path));
    std::size_t sum = 0;
    const auto names = cluster.files.list(path).value();
    for (const auto& name : names)
      if (!name.starts_with('.')) sum += configuration(path / name);
    return sum;
  }

  /// Checks the cluster, then writes one more Secret.
  void settle() {
    INFO("last refusal: " << refusal);
    REQUIRE_NOTHROW(cluster.run("history", [](Runner& runner) { runner.require_finished(); }));
    Client api(cluster.api());
    SecretNames names;
    const auto listed = api.get(kLifeSecrets).value();
    for (const auto& secret : list_in(listed, "/items"))
      names.insert(string_in(secret, "/metadata/name"));
    REQUIRE(model.possible.contains(names));
    check_trust(api);
    const auto name = "data" + std::to_string(++model.written);
    api.create_or_update({{"apiVersion", "v1"},
                          {"kind", "Secret"},
                          {"metadata", {{"name", name}, {"namespace", "default"}}}});
    names.insert(name);
    model.possible = {names};
  }

  /// The API server and its clients trust each other, and so would a node that joins.
  void check_trust(const Client& api) const {
    const auto read = [&](const char* file) {
      return read_certificates(cluster.files, Path(paths::pki) / file).value();
    };
    const auto server = read("apiserver.crt");
    CHECK(is_signed(server, Certificate::parse(read_cluster_info(api).authorities, "it")));
    CHECK(is_signed(read("apiserver-etcd-client.crt"), read("etcd/ca.crt")));
    CHECK(is_signed(read("etcd/server.crt"), read("etcd/ca.crt")));
    const auto signer = flag_value(component_command("kube-controller-manager", cluster.files),
                                   "cluster-signing-cert-file");
    CHECK(read_certificates(cluster.files, *signer)->size() == 1);
    CHECK((read("ca.crt").size() == 1 || read_rotation(api)));
    for (const auto* path : kControlPlaneKubeconfigs) {
      INFO(path);
      const auto config = read_kubeconfig(path, cluster.files);
      CHECK(is_signed(server, Certificate::parse(config.authorities, path)));
      CHECK(is_signed(Certificate::parse(config.certificate, path), read("ca.crt")));
    }
  }

  static bool is_signed(const std::vector<Certificate>& chain,
                        const std::vector<Certificate>& cas) {
    return std::ranges::any_of(cas,
                               [&](const Certificate& ca) { return !signature_fault(chain, ca); });
  }

  SimulatedCluster cluster;
  struct {
    std::set<SecretNames> possible{{}}, in_backup, before_restores;
    int written = 0;
  } model;
  std::string refusal;
};

void live_through(ModelledCluster& cluster, std::initializer_list<const char*> operations) {
  for (const auto* name : operations) {
    INFO(name);
    const bool done = cluster.perform(life_operation(name));
    INFO(cluster.refusal);
    REQUIRE(done);
    cluster.settle();
  }
}

/// Has something for every rollback to undo.
void make_experienced(ModelledCluster& cluster) {
  live_through(cluster, {"encryption enable", "etcd backup", "etcd restore", "upgrade apply",
                         "reconfigure apply"});
}

/// How many changes the operation makes on that cluster, to within a factor of two.
unsigned changes_of(const LifeOperation& operation, const ModelledCluster& parent) {
  unsigned changes = 8;
  while (crashes([&] { ModelledCluster(&parent).perform(operation, changes); })) changes *= 2;
  return changes;
}

}  // namespace

TEST_CASE("each operation works on the simulated cluster") {
  ModelledCluster cluster;
  make_experienced(cluster);
  live_through(cluster, {"reconfigure rollback", "upgrade rollback", "etcd restore --undo",
                         "edit by hand", "encryption rotate", "certs renew", "certs rotate-ca",
                         "encryption disable", "certs rotate-ca, one stage"});
}

TEST_CASE("after any operation, any other one succeeds or is refused", "[faults]") {
  ModelledCluster base;
  make_experienced(base);
  for (const auto& first : life_operations()) {
    INFO("first: " << first.name());
    ModelledCluster middle(&base);
    middle.step(first);
    middle.settle();
    for (const auto& second : life_operations()) {
      INFO("second: " << second.name());
      ModelledCluster cluster(&middle);
      cluster.step(second);
      cluster.settle();
    }
  }
}

TEST_CASE("a killed operation can be continued, whichever other one ran meanwhile", "[faults]") {
  const char* chosen = std::getenv("KCLUSTER_SEED");
  const auto seed = chosen ? std::stoul(chosen) : 1;
  std::mt19937 random(seed);
  const unsigned stride = std::getenv("KCLUSTER_TEST_ALL") ? 1 : 3;
  auto row = static_cast<unsigned>(seed % stride);
  ModelledCluster base;
  make_experienced(base);
  for (const auto& first : life_operations()) {
    const auto changes = changes_of(first, base);
    unsigned column = row++;
    for (const auto& second : life_operations()) {
      auto last = static_cast<unsigned>(1 + random() % changes);
      if (column++ % stride != 0) continue;
      auto cluster = std::make_unique<ModelledCluster>(&base);
      if (!crashes([&] { cluster->perform(first, last); })) {
        cluster = std::make_unique<ModelledCluster>(&base);
        crashes([&] { cluster->perform(first, last /= 2); });
      }
      INFO("KCLUSTER_SEED=" << seed << ": " << first.name() << " is killed at its change " << last
                            << ", then " << second.name() << " runs");
      recover_if_cut_off(cluster->cluster.files, cluster->cluster.system, {});
      cluster->perform(second);
      cluster->perform(first);
      cluster->settle();
    }
  }
}

TEST_CASE("a restore, its undo and a CA rotation go on wherever they are killed", "[faults]") {
  ModelledCluster base;
  live_through(base, {"encryption enable", "etcd backup", "encryption rotate", "etcd restore"});
  const unsigned stride = std::getenv("KCLUSTER_TEST_ALL") ? 1 : 4;
  for (const auto* name : {"etcd restore", "etcd restore --undo", "certs rotate-ca, one stage"})
    for (unsigned last = 1;; last += stride) {
      INFO(name << " is killed at its change " << last);
      ModelledCluster cluster(&base);
      if (!crashes([&] { cluster.perform(life_operation(name), last); })) break;
      recover_if_cut_off(cluster.cluster.files, cluster.cluster.system, {});
      cluster.perform(life_operation(name));
      cluster.settle();
    }
}

TEST_CASE("a restore blocks other transactions only while it has the control plane stopped") {
  ModelledCluster base;
  live_through(base, {"etcd backup"});
  std::set<bool> seen;
  for (unsigned last = 8;; last += 6) {
    ModelledCluster cluster(&base);
    if (!crashes([&] { cluster.perform(life_operation("etcd restore"), last); })) break;
    recover_if_cut_off(cluster.cluster.files, cluster.cluster.system, {});
    const bool stopped = !cluster.cluster.files.look(manifest_path("kube-scheduler"));
    const auto begin = [](Runner& runner) { runner.begin_transaction(Operation::upgrade); };
    const auto allowed = attempt([&] { cluster.cluster.run("upgrade apply", begin); });
    CHECK(static_cast<bool>(allowed) == !stopped);
    seen.insert(stopped);
  }
  CHECK(seen.size() == 2);
}

TEST_CASE("a restore beside a copied manifest is refused before its question") {
  ModelledCluster model;
  live_through(model, {"etcd backup"});
  auto& files = model.cluster.files;
  files.write(manifest_path("etcd") + ".bak", *files.read(manifest_path("etcd")), {0600});
  const auto restore = [](Runner& runner) {
    restore_here(
        {.backup = {kLifeBackup}}, [](const auto&) { FAIL("it asked"); }, runner);
  };
  CHECK_THROWS_WITH(model.cluster.run("etcd restore", restore), Catch::Contains("etcd.yaml.bak"));
}

TEST_CASE("a CA rotation can be finished after a restore of any backup") {
  constexpr const char *kStage = "certs rotate-ca, one stage", *kWhole = "certs rotate-ca";
  ModelledCluster cluster;
  SECTION("one from before it") { live_through(cluster, {"etcd backup", kStage, kStage}); }
  SECTION("one from its beginning") { live_through(cluster, {kStage, "etcd backup", kWhole}); }
  SECTION("one from an earlier rotation") {
    live_through(cluster, {kStage, "etcd backup", kWhole, kStage, kStage});
  }
  live_through(cluster, {"etcd restore", kWhole});
  CHECK(read_certificates(cluster.cluster.files, Path(paths::pki) / "ca.crt")->size() == 1);
}
