#include "preflight/run.h"

#include <algorithm>
#include <future>

#include "base/error.h"
#include "base/program.h"
#include "base/text.h"
#include "preflight/words.h"

namespace kcluster {
namespace {

Checked run_check(const Check& row, const CheckPlan& plan, const ReadPorts& look) {
  Checked out{std::string(row.name), std::string(row.summary), {}};
  try {
    out.findings = row.test(plan, look);
  } catch (const Interrupted&) {
    throw;
  } catch (const NotChecked& reason) {
    out.not_checked = reason.what();
  } catch (const Error& failure) {
    out.findings = {
        error(out.name, std::string("could not check: ") + failure.what(), failure.remedy)};
  } catch (const std::exception& failure) {
    out.findings = {error(out.name, std::string("could not check: ") + failure.what(), "")};
  }
  return out;
}

bool ignored(const Finding& finding, std::span<const std::string> names) {
  return std::any_of(names.begin(), names.end(), [&](const std::string& name) {
    const auto wanted = lower(trim(name));
    return wanted == "all" || wanted == lower(finding.name);
  });
}

}  // namespace

std::vector<Checked> run_checks(std::span<const Check> rows, const CheckPlan& plan,
                                const ReadPorts& look) {
  std::vector<std::future<Checked>> running;
  for (const auto& row : rows)
    running.push_back(std::async(std::launch::async, [&] { return run_check(row, plan, look); }));
  std::vector<Checked> out;
  for (auto& check : running) out.push_back(check.get());
  return out;
}

void apply_ignores(std::span<Finding> findings, std::span<const std::string> names) {
  for (auto& finding : findings)
    // kubeadm has no such check, so no tool that drives it knows to ignore it
    if (ignored(finding, names) ||
        (called_as_kubeadm() && (finding.name.starts_with("Disk") || finding.name == "NameServer")))
      finding.weight = Finding::Weight::warning;
}

void apply_ignores(std::span<Checked> checks, std::span<const std::string> names) {
  for (auto& check : checks) apply_ignores(check.findings, names);
}

std::vector<Finding> findings_of(std::span<const Checked> checks) {
  std::vector<Finding> out;
  for (const auto& check : checks)
    out.insert(out.end(), check.findings.begin(), check.findings.end());
  return out;
}

void judge(const std::vector<Finding>& findings) {
  const auto errors = std::count_if(findings.begin(), findings.end(), [](const auto& finding) {
    return finding.weight == Finding::Weight::error;
  });
  if (errors == 0) return;
  const std::string many =
      errors == 1 ? "1 check failed" : std::to_string(errors) + " checks failed";
  Error failure("preflight failed: " + many,
                "fix the problems listed, or turn failures into warnings with "
                "--ignore-preflight-errors=NAME,…",
                Exit::preflight);
  failure.findings = findings;
  failure.can_be_ignored = true;
  throw failure;
}

}  // namespace kcluster
