#include "node/endpoint/api_balancer.h"

#include <catch2/catch.hpp>

#include "base/error.h"
#include "base/timed_out.h"
#include "host/memory_clock.h"
#include "host/memory_files.h"
#include "host/memory_system.h"
#include "http/memory_http.h"
#include "kube/kubeconfig.h"
#include "kube/objects.h"
#include "kubernetes/paths.h"
#include "pki/certificate.h"
#include "status/api_balancer.h"

namespace kcluster {
namespace {

using ServerList = std::vector<std::string>;

/// Its balancer knows one server, and only those of `responding` answer.
struct BalancedWorker {
  std::shared_ptr<MemoryHttp> http = std::make_shared<MemoryHttp>();
  Client api{http};
  MemoryFiles files;
  MemorySystem system;
  ServerList responding;

  BalancedWorker() {
    const auto key = Key::make(Algorithm::ecdsa_p256);
    CertificateSpec spec;
    spec.subject.common_name = "system:node:worker";
    Kubeconfig kubelet{"kubernetes", "worker", api_balancer::url, "pem"};
    kubelet.certificate = Certificate::authority(spec, key).pem();
    files.write(paths::kubelet_conf, kubeconfig_text(kubelet), {0600});
    files.write(api_balancer::haproxy, "", {0755});
    start_api_balancer({"10.0.0.1"}, files, system);
  }

  ServerList after_sync(const std::map<std::string, std::string>& listed) {
    api.create_or_update(config_map("kube-system", "kcluster-api-balancer", listed));
    const Dial dial = [this](const Endpoint& server) -> std::shared_ptr<Http> {
      if (std::ranges::count(responding, server.url) == 0) throw Silence("connection refused");
      return http;
    };
    MemoryClock clock;
    Report report;
    Ports ports{files, system, clock, report, dial, {}, {}, {}, {}};
    sync_api_balancer(api, ports);
    return balanced_servers(files);
  }
};

}  // namespace

TEST_CASE("the API balancer follows the cluster's list, and is only reloaded for a change") {
  BalancedWorker worker;
  worker.responding = {"https://10.0.0.1:6443"};
  const std::map<std::string, std::string> two{{"a", "10.0.0.1:6443"}, {"b", "[fd00::2]:8443"}};
  CHECK(worker.after_sync(two) == ServerList{"10.0.0.1:6443", "[fd00::2]:8443"});
  CHECK(worker.system.changes().back().argv ==
        ServerList{"systemctl", "reload", api_balancer::unit});
  const auto changes = worker.system.changes().size();
  worker.after_sync(two);
  CHECK(worker.system.changes().size() == changes);
}

TEST_CASE("a running balancer whose unit was changed and disabled is repaired without a restart") {
  BalancedWorker worker;
  worker.files.write(Path(paths::systemd_units) / api_balancer::unit, "an older one", {0644});
  worker.system.unit(api_balancer::unit, UnitAction::disable);
  const auto before = worker.system.changes().size();
  start_api_balancer({"10.0.0.1"}, worker.files, worker.system);
  REQUIRE(worker.system.changes().size() == before + 2);
  CHECK(worker.system.changes()[before].action == UnitAction::refresh);
  CHECK(worker.system.unit_file_state(api_balancer::unit) == "enabled");
}

TEST_CASE("the API balancer keeps its servers when a restored list names only dead ones, or none") {
  BalancedWorker worker;
  CHECK(worker.after_sync({{"old", "10.9.9.9:6443"}}) == ServerList{"10.0.0.1:6443"});
  CHECK(worker.after_sync({}) == ServerList{"10.0.0.1:6443"});
}

TEST_CASE("API servers that only time out are no fault of the balancer") {
  BalancedWorker worker;
  const auto [needed, weight] = GENERATE(Catch::Generators::table<Millis, std::string>(
      {{Seconds(4), "none"}, {Seconds(60), "warning"}, {Seconds(0), "error"}}));
  const Dial dial = [&worker, limit = needed](const Endpoint& server) -> std::shared_ptr<Http> {
    if (limit == Seconds(0)) throw Silence("connection refused");
    if (server.timeout < limit) throw TimedOut("timed out");
    return worker.http;
  };
  MemoryClock clock;
  Report report;
  Ports ports{worker.files, worker.system, clock, report, dial, {}, {}, {}, {}};
  const auto fault = api_balancer_fault(read_only(ports));
  CHECK((!fault                                    ? "none"
         : fault->weight == Finding::Weight::error ? "error"
                                                   : "warning") == weight);
}

TEST_CASE("nothing but the address of an API server reaches haproxy's configuration") {
  BalancedWorker worker;
  worker.responding = {"https://10.0.0.2:6443"};
  const std::string bad =
      GENERATE("10.0.0.3:6443\nprogram x", "example.com:6443", "0.0.0.0", "127.0.0.1:7445");
  CHECK(worker.after_sync({{"a", "10.0.0.2:6443"}, {"b", bad}}) == ServerList{"10.0.0.2:6443"});
  CHECK_THROWS_WITH(start_api_balancer({bad}, worker.files, worker.system),
                    Catch::Contains("is not the address of an API server"));
}

TEST_CASE("the API balancer does not take a port that something else listens on") {
  MemoryFiles files;
  files.write(api_balancer::haproxy, "", {0755});
  MemorySystem system;
  system.machine.busy_ports = {api_balancer::port};
  CHECK_THROWS_WITH(start_api_balancer({"10.0.0.1"}, files, system), Catch::Contains("is in use"));
}

}  // namespace kcluster
