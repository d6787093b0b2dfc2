#include <algorithm>
#include <charconv>

#include "base/attempt.h"
#include "base/text.h"
#include "etcd/endpoint.h"
#include "kube/pod_command.h"
#include "kubernetes/paths.h"
#include "observe/etcd.h"
#include "observe/examine_parts.h"
#include "status/time_left.h"

namespace kcluster {
namespace {

constexpr const char* kSyncs = "etcd_disk_wal_fsync_duration_seconds_";
constexpr const char* kHalfSecond = "bucket{le=\"0.512\"}";
constexpr double kEnough = 1000;  // fewer say nothing: a start alone makes some slow ones

/// A line "NAME VALUE" of Prometheus's text; 0: there is none.
double metric(const std::string& text, const std::string& name) {
  const auto start = text.find("\n" + name + " ");
  if (start == text.npos) return 0;
  const auto* at = text.data() + start + name.size() + 2;
  double value = 0;
  std::from_chars(at, text.data() + text.size(), value);
  return value;
}

double slow_share(const std::string& metrics) {
  const auto all = metric(metrics, std::string(kSyncs) + "count");
  if (all < kEnough) return 0;
  return 1 - metric(metrics, std::string(kSyncs) + kHalfSecond) / all;
}

/// Over the plain port that etcd has for its probes.
void look_at_speed(const ReadPorts& ports, const std::vector<std::string>& command,
                   EtcdFindings& found) {
  const auto urls = flag_value(command, "listen-metrics-urls").value_or("");
  if (urls.empty()) return;
  const auto answer = attempt([&] {
    Endpoint peer;
    peer.url = parse_etcd_endpoint(split(urls, ',').front()).url;
    return http_within({ports.clock, ports.patience}, peer, ports.http)->get("/metrics");
  });
  if (answer && answer->ok())
    found.etcd.slow_syncs = slow_share(answer->body);
  else
    found.unseen.push_back("etcd's metrics: " +
                           (answer ? "status " + std::to_string(answer->status) : answer.why));
}

/// The kubelet gets its own certificate only from a cluster that init has set up, and such a
/// cluster has kubeadm's role bindings.
bool is_emptied(const ReadPorts& ports, EtcdAccess access) {
  const auto kubeconfig = ports.files.read(paths::kubelet_conf).value_or("");
  if (kubeconfig.find("kubelet-client-current.pem") == kubeconfig.npos) return false;
  const auto server = command_here("kube-apiserver", ports.files);
  const auto prefix = Path("/") / flag_value(server, "etcd-prefix").value_or("registry");
  access.timeout = ports.patience / 4;
  const auto bindings = attempt([&] {
    return ports.etcd(access)->count((prefix / "clusterrolebindings/kubeadm:").string());
  });
  return bindings && *bindings == 0;
}

void take_fault(const std::string& why, EtcdFindings& found) {
  found.etcd.silence = why;
  found.unseen.push_back("etcd: " + why);
}

void ask_members(const ReadPorts& ports, EtcdAccess access, EtcdFindings& found) {
  const TimeLeft time(ports.clock, ports.patience);
  const auto health = settled_health(time, [&](Millis each) {
    access.timeout = each / static_cast<int>(std::max<std::size_t>(access.endpoints.size(), 1));
    return ports.etcd(access);
  });
  found.etcd.health = health.value;
  if (health.late) {
    found.late.push_back({"etcd", not_answered_in(time.passed())});
    found.unseen.push_back("etcd: " + found.late.back().why);
  } else if (!health) {
    take_fault(health.why, found);
  }
  if (!health) return;
  if (health->quorum().margin() >= 0) found.etcd.emptied = is_emptied(ports, access);
  for (const auto& each : health->members)
    if (each.late) found.late.push_back({"etcd " + member_label(each.member), each.status.why});
}

}  // namespace

EtcdFindings examine_etcd(const ReadPorts& ports) {
  EtcdFindings found;
  found.etcd.external = uses_external_etcd(ports.files);
  const auto command = command_here("etcd", ports.files);
  found.etcd.own_name = flag_value(command, "name").value_or("");
  const auto access = attempt([&]() -> std::optional<EtcdAccess> {
    const auto seen = observe_etcd(ports.files);
    if (!seen) return std::nullopt;
    return etcd_access(*seen, ports.files);
  });
  if (!access)
    take_fault(access.why, found);
  else if (*access)
    ask_members(ports, **access, found);
  if (found.etcd.health) look_at_speed(ports, command, found);
  return found;
}

}  // namespace kcluster
