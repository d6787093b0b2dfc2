#include "phases/certs/renew.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/unix_time.h"
#include "host/rfc3339.h"

namespace kcluster {
namespace {

using Ending = Renewal::Outcome;

std::string date(Moment moment) { return rfc3339(unix_time(moment.time_since_epoch().count())); }

std::string words_of(const Renewal& one) {
  switch (one.outcome) {
    case Ending::renewed:
    case Ending::fresh:
      return fmt::format("renewed, valid until {}{}", date(one.until),
                         one.keeps_expiry
                             ? " as before; `certs renew --shorten` sets the configured lifetime"
                             : "");
    case Ending::missing:
      return "MISSING!";
    case Ending::external:
      return fmt::format("not renewed: the CA key is not on this node; valid until {}",
                         date(one.until));
    case Ending::elsewhere:
      break;
  }
  return "not renewed: it contains no certificate";
}

constexpr const char* name_of(Ending outcome) {
  constexpr const char* kNames[] = {"renewed", "renewed", "missing", "external", "elsewhere"};
  return kNames[static_cast<int>(outcome)];
}

/// The kubelet's own business is no news.
bool of_interest(const Renewal& one, const RenewalPlan& plan) {
  return one.outcome != Ending::elsewhere || !one.fault.empty() ||
         plan.row(one.name).keeper == RenewalRow::Keeper::control_plane;
}

void restart(const RenewPlan& plan, Ports& ports, std::string_view component) {
  restart_user(*plan.restarts.find(component), plan.restarts, ports);
}

constexpr Phase<RenewPlan> kRenew[] = {
    {"certificates", "renew the certificates", renew_planned},
    {.name = "record-etcd",
     .summary = "record etcd's identity and revision",
     .run = [](auto& p, auto& w) { begin_restarts(p.restarts.etcd, w.files); },
     .wanted = [](auto& p) { return p.restarts.any_pod(); }},
    {.name = "etcd",
     .summary = "restart etcd, with the API server stopped",
     .run = [](auto& p, auto& w) { restart_with_etcd(p.restarts, w); },
     .wanted = [](auto& p) { return p.restarts.find("etcd") != nullptr; },
     .needs_cluster_lock = kAlways},
    {.name = "kube-apiserver",
     .summary = "restart the API server",
     .run = restart,
     .wanted = [](auto& p) { return p.restarts.find("kube-apiserver") != nullptr; },
     .needs_cluster_lock = kAlways},
    {.name = "kube-controller-manager",
     .summary = "restart the controller manager",
     .run = restart,
     .wanted = [](auto& p) { return p.restarts.find("kube-controller-manager") != nullptr; }},
    {.name = "kube-scheduler",
     .summary = "restart the scheduler",
     .run = restart,
     .wanted = [](auto& p) { return p.restarts.find("kube-scheduler") != nullptr; }},
    {.name = "verify-etcd",
     .summary = "check that etcd still has its data",
     .run = [](auto& p, auto& w) { end_restarts(p.restarts.etcd, w.files, w.clock); },
     .wanted = [](auto& p) { return p.restarts.any_pod(); }},
    {.name = "kubelet",
     .summary = "restart the kubelet",
     .run = [](auto& p, auto& w) { restart_kubelet(p.restarts, w); },
     .wanted = [](auto& p) { return p.restarts.enabled && p.restarts.kubelet; }},
};

}  // namespace

std::span<const Phase<RenewPlan>> renew_table() { return kRenew; }

std::vector<std::string> RestartPlan::static_pods() const {
  std::vector<std::string> names;
  for (const auto& user : users) names.push_back(user.component);
  return names;
}

const CertificateUser* RestartPlan::find(std::string_view component) const {
  const auto found = std::ranges::find(users, component, &CertificateUser::component);
  return enabled && found != users.end() ? &*found : nullptr;
}

void renew_planned(const RenewPlan& plan, Ports& ports) {
  report_renewals(renew_certificates(plan.certificates, plan.names, ports.files, ports.clock.now()),
                  plan.certificates, ports.report);
}

void report_renewals(const std::vector<Renewal>& all, const RenewalPlan& plan, Report& report) {
  if (report.results.empty() || report.results.back().name != "certificates")
    report.results.push_back({"certificates", Json::array(), ""});
  auto& result = report.results.back();
  for (const auto& one : all) {
    if (!of_interest(one, plan)) continue;
    Json row{{"name", one.name}, {"outcome", name_of(one.outcome)}};
    if (one.until != Moment{}) row["until"] = date(one.until);
    result.words += fmt::format("{}: {}\n", one.name, words_of(one));
    if (!one.fault.empty()) {
      row["fault"] = one.fault;
      row["remedy"] = one.remedy;
      result.words += fmt::format("{}: {}; {}\n", one.name, one.fault, one.remedy);
    }
    result.value.push_back(std::move(row));
  }
  if (result.words.empty()) result.words = "nothing needed to be renewed\n";
}

}  // namespace kcluster
