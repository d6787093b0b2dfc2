#include "phases/certs/renew.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/unix_time.h"
#include "host/rfc3339.h"
#include "phases/certs/restart_phases.h"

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

void restart_etcd(const RenewPlan& plan, Ports& ports, std::string_view) {
  restart_with_etcd(plan.restarts, ports);
}

constexpr Phase<RenewPlan> kRenew[] = {
    {"certificates", "renew the certificates", renew_planned},
    record_etcd_phase<RenewPlan>(),
    restart_phase<RenewPlan, Restarted::etcd>(restart_etcd,
                                              "restart etcd, with the API server stopped"),
    restart_phase<RenewPlan, Restarted::api_server>(restart),
    restart_phase<RenewPlan, Restarted::controller_manager>(restart),
    restart_phase<RenewPlan, Restarted::scheduler>(restart),
    verify_etcd_phase<RenewPlan>(),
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
