#include "phases/certs/renewal_timer.h"

#include "manifest/units.h"
#include "node/reach.h"
#include "node/timer_unit.h"

namespace kcluster {
namespace {

constexpr unsigned kUsualDays = 30;

// what the timer runs is this command with what it was told here
std::vector<std::string> timer_command(const RenewRequest& options, const std::string& program) {
  const auto days = std::to_string(options.within_days.value_or(kUsualDays));
  std::vector<std::string> words{program, "certs", "renew"};
  words.insert(words.end(), options.names.begin(), options.names.end());
  if (options.names.empty()) words.push_back("all");
  words.insert(words.end(), {"--within-days", days, "--progress", "lines"});
  const auto& choice = options.choice;
  if (choice.config) words.insert(words.end(), {"--config", absolute(*choice.config)});
  if (!choice.cert_dir.empty())
    words.insert(words.end(), {"--cert-dir", absolute(choice.cert_dir)});
  words.insert(words.end(), {"--kubeconfig", absolute(choice.kubeconfig)});
  if (options.no_restart) words.push_back("--no-restart");
  return words;
}

}  // namespace

void install_renewal_timer(const RenewRequest& request, const std::string& schedule, Ports& ports) {
  const auto plan = plan_renewal({});
  for (const auto& name : request.names)
    if (name != "all") plan.row(name);
  const auto command = timer_command(request, ports.system.facts().program);
  install_timer({certs_renew_timer, renewal_service(command), renewal_timer(schedule),
                 "schedule `kcluster certs renew all --within-days 30`"},
                ports.files, ports.system, ports.tell);
  ports.report.results.push_back(timer_result(certs_renew_timer, schedule, command));
}

}  // namespace kcluster
