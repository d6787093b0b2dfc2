#include "phases/upgrade/request.h"

#include "base/error.h"
#include "base/warnings.h"
#include "config/duration.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "plan/drain.h"

namespace kcluster {
namespace {

constexpr Duration kDrainTimeout = std::chrono::minutes(5);

}  // namespace

UpgradeConfig read_upgrade_config(const UpgradeRequest& request, const Ports& ports) {
  LoadedUpgrade loaded;
  if (const auto& path = request.flags.config)
    loaded = load_upgrade(read_configuration(*path, ports.files), *path);
  tell_warnings(ports.tell, loaded.warnings);
  return merge_upgrade_flags(std::move(loaded.config), request.flags, request.which);
}

UpgradeRequest settle_request(UpgradeRequest request, const Ports& ports) {
  final_version_of(request);
  const auto config = read_upgrade_config(request, ports);
  auto& apply = request.apply;
  if (request.which == UpgradeCommand::apply) {
    apply = config.apply;
  } else {
    static_cast<UpgradeRun&>(apply) = static_cast<const UpgradeRun&>(config.node);
    static_cast<UpgradeWork&>(apply) = static_cast<const UpgradeWork&>(config.node);
  }
  auto& settings = request.settings;
  settings.whole = request.which == UpgradeCommand::apply;
  settings.renew_certificates = apply.certificate_renewal;
  settings.upgrade_etcd = apply.etcd_upgrade;
  settings.patches = absolute(apply.patches_directory);
  settings.ignored = apply.ignore_preflight_errors;
  settings.pull_policy = apply.image_pull_policy;
  settings.pull_serial = apply.image_pull_serial.value_or(false);
  settings.limit = config.timeouts.upgrade_manifests;
  return request;
}

std::optional<Version> final_version_of(const UpgradeRequest& request) {
  if (request.final_version.empty()) return std::nullopt;
  auto version = Version::parse(request.final_version);
  if (version && find_minor(*version)) return version;
  throw Error("invalid or unsupported version \"" + request.final_version + "\" in --final-version",
              "use one such as " + suggested_version(request.final_version), Exit::usage);
}

Duration drain_limit(const DrainOptions& drain) {
  for (const auto& [given, flag] : {std::pair{drain.force, "--force"},
                                    {!drain.timeout.empty(), "--drain-timeout"},
                                    {!drain.workload_timeout.empty(), "--workload-timeout"},
                                    {!drain.crio.empty(), "--cri-o"}})
    if (given && !drain.wanted)
      throw Error(std::string(flag) + " needs --drain", "add --drain, or remove that flag",
                  Exit::usage);
  workload_timeout(drain.workload_timeout);
  if (drain.timeout.empty()) return kDrainTimeout;
  const auto limit = parse_duration(drain.timeout);
  if (!limit || *limit <= Duration::zero())
    throw Error("invalid duration \"" + drain.timeout + "\" in --drain-timeout",
                "use one such as 5m", Exit::usage);
  return *limit;
}

}  // namespace kcluster
