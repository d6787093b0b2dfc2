#include "status/findings/node_certificates.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/shell.h"
#include "base/yaml.h"
#include "host/memory_files.h"
#include "kubernetes/paths.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

using Certificates = std::vector<CertificateStatus>;

constexpr std::chrono::days kCaNotice{180};  // a rotation takes planning, and a working API

template <class Predicate>
Certificates those(const Certificates& all, Predicate counts) {
  Certificates found;
  std::ranges::copy_if(all, std::back_inserter(found), counts);
  return found;
}

/// Some clients' certificates last for centuries, which Time cannot hold.
bool expires_within(const CertificateStatus& certificate, Seconds span, Time now) {
  return certificate.expires <= std::chrono::floor<Seconds>(now) + span;
}

HealthFinding finding_of(const char* name, const Certificates& certificates,
                         const std::string& node, Remedy remedy, Time now) {
  const auto& first = certificates.front();
  const Time due(first.expires);
  const auto others = certificates.size() - 1;
  return {severity_by(due, now),
          name,
          "",
          node,
          fmt::format("{}{} {} {}{}", first.file, node.empty() ? "" : " on " + node,
                      due <= now ? "has expired" : "expires", due_text(due, now),
                      others == 0 ? "" : fmt::format(", and {} more like it", others)),
          std::move(remedy),
          due};
}

HealthFinding finding_of_cas(const Certificates& cas, Time now) {
  if (expires_within(cas.front(), Seconds(0), now))
    return finding_of("authority-expired", cas, "",
                      {"check the clock; if it is correct, the CA must be replaced on all nodes"},
                      now);
  return finding_of("ca-expires-soon", cas, "",
                    {"replace the CAs while the cluster works", "kcluster certs rotate-ca all", "",
                     "certs rotate-ca all"},
                    now);
}

bool is_kubelets(const CertificateStatus& certificate) {
  return certificate.file == paths::kubelet_conf;
}

HealthFinding finding_of_expired(const Certificates& expired, const ClusterStatus& status,
                                 Time now) {
  if (std::ranges::none_of(expired, is_kubelets))
    return finding_of("certificate-expired", expired, status.node,
                      {"", "kcluster certs renew all", status.node, "certs renew all"}, now);
  const bool is_control_plane =
      std::ranges::count(status.certificates, paths::admin_conf, &CertificateStatus::file) > 0;
  return finding_of("kubelet-expired", expired, status.node,
                    {"", "kcluster certs recover",
                     is_control_plane ? status.node : "a control plane", "certs recover"},
                    now);
}

/// A small file that people may have written; nullopt: it holds no client certificate.
std::optional<Kubeconfig> read_copy(const Path& path, const Files& files) {
  constexpr std::uint64_t kLargest = 1U << 20U;
  const auto stat = files.look(path);
  if (!stat || stat->kind != Stat::Kind::file || stat->size > kLargest) return std::nullopt;
  const auto document = one_mapping(files.read(path).value_or(""), path.string()).value_or(Json());
  return parse_kubeconfig(document, path, MemoryFiles());
}

std::optional<HealthFinding> finding_of_copy(const Path& path, const Kubeconfig& admin,
                                             const Files& files, Time now) {
  const auto copy = read_copy(path, files);
  if (!copy || copy->certificate.empty() || copy->authorities != admin.authorities)
    return std::nullopt;
  const auto own = Certificate::parse(copy->certificate, path.string()).front();
  const auto original = Certificate::parse(admin.certificate, paths::admin_conf).front();
  // Until admin.conf is renewed, the finding about that says it all.
  if (own.subject().common_name != original.subject().common_name ||
      own.not_after() >= original.not_after() ||
      own.not_after() > std::chrono::floor<Seconds>(now) + kCertificateNotice)
    return std::nullopt;
  const auto stat = files.look(path).value_or(Stat());
  return expiring_kubeconfig(
      path, Time(own.not_after()),
      {"copy it again", fmt::format("install --backup=numbered -m 600 -o {} -g {} {} {}", stat.uid,
                                    stat.gid, paths::admin_conf, shell_word(path.string()))},
      now);
}

}  // namespace

bool is_renewal_overdue(Time begins, Time expires, Time now) {
  constexpr int kLastPart = 12;
  return expires - now <=
         std::min<Time::duration>((expires - begins) / kLastPart, kCertificateNotice);
}

HealthFindings certificate_findings(const ClusterStatus& status, Time now) {
  HealthFindings found;
  const auto cas = those(status.certificates, [&](const CertificateStatus& each) {
    return each.authority && expires_within(each, kCaNotice, now);
  });
  if (!cas.empty()) found.push_back(finding_of_cas(cas, now));
  // A renewal cannot make a certificate outlast its CA.
  const auto near = those(status.certificates, [&](const CertificateStatus& each) {
    return !each.authority && expires_within(each, kCertificateNotice, now) &&
           (cas.empty() || each.expires + std::chrono::minutes(1) < cas.front().expires);
  });
  const auto expired = those(near, [&](const CertificateStatus& each) {
    return expires_within(each, Seconds(0), now) && (!each.rotates || is_kubelets(each));
  });
  if (!expired.empty()) {
    found.push_back(finding_of_expired(expired, status, now));
    return found;
  }
  if (const auto own = those(near, [](const auto& each) { return !each.rotates; }); !own.empty())
    found.push_back(finding_of("expires-soon", own, status.node,
                               {"", "kcluster certs renew all --within-days 30", status.node,
                                "certs renew all --within-days 30"},
                               now));
  const auto overdue = those(near, [&](const CertificateStatus& each) {
    return each.rotates && is_renewal_overdue(Time(each.begins), Time(each.expires), now);
  });
  if (!overdue.empty())
    found.push_back(finding_of("kubelet-not-rotating", overdue, status.node,
                               {"the kubelet should have renewed it; see why it has not",
                                "journalctl -u kubelet -n 20 --grep certificate", status.node},
                               now));
  return found;
}

HealthFindings kubeconfig_copy_findings(const Files& files, const std::string& node, Time now) {
  const auto admin = attempt([&] { return read_kubeconfig(paths::admin_conf, files); });
  if (!admin) return {};
  std::vector<Path> homes{"/root"};
  attempt([&] {
    for (const auto& name : files.list("/home").value_or(std::vector<std::string>{}))
      homes.push_back(Path("/home") / name);
  });
  HealthFindings found;
  for (const auto& home : homes) {
    auto copy = attempt([&] { return finding_of_copy(home / ".kube/config", *admin, files, now); });
    if (!copy || !*copy) continue;
    auto& finding = found.emplace_back(**copy);
    finding.node = finding.remedy.node = node;
  }
  return found;
}

std::optional<HealthFinding> expiring_kubeconfig(const Path& path, Time expires, Remedy remedy,
                                                 Time now) {
  if (expires - now > kCertificateNotice) return std::nullopt;
  return HealthFinding{
      severity_by(expires, now),
      "kubeconfig-expires",
      path,
      "",
      fmt::format("kubectl's certificate in {} {} {}", path.string(),
                  expires <= now ? "has expired" : "expires", due_text(expires, now)),
      std::move(remedy),
      expires};
}

}  // namespace kcluster
