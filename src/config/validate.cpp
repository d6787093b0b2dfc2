#include "config/validate.h"

#include <fmt/format.h>

#include "config/rules.h"
#include "config/syntax.h"

namespace kcluster {

std::vector<Finding> validate(const Config& config, ClusterIs state) {
  rules::Found found(state);
  rules::init(config.init, found);
  rules::cluster(config.cluster, found);
  rules::etcd(config.cluster, found);
  rules::networking(config.cluster, found);
  return found.take();
}

std::vector<Finding> faults_of_new_cluster(const ClusterConfiguration& cluster) {
  auto faults = validate({.cluster = cluster}, ClusterIs::planned);
  std::erase_if(faults, [](const Finding& each) { return each.weight != Finding::Weight::error; });
  return faults;
}

namespace rules {

void Found::error_if_new(std::string path, std::string what, const std::string& remedy) {
  if (state_ == ClusterIs::planned) return error(std::move(path), std::move(what), remedy);
  warning(std::move(path), std::move(what),
          fmt::format("{}; for a new one, {}", kMayKeepIt, remedy));
}

std::string indexed(const std::string& path, std::size_t index) {
  return fmt::format("{}[{}]", path, index);
}

void arguments(const std::vector<Arg>& args, const std::string& path, Found& found) {
  for (std::size_t i = 0; i < args.size(); ++i) {
    const std::string_view name = args[i].name;
    const auto at = indexed(path, i) + ".name";
    if (name.empty())
      found.error(at, "an argument without a name", "set its name, without dashes");
    else if (name.front() == '-')
      found.error(at, fmt::format("\"{}\" starts with a dash", name), "write it without dashes");
  }
}

void environment(const std::vector<EnvVar>& envs, const std::string& path, Found& found) {
  for (std::size_t i = 0; i < envs.size(); ++i)
    if (envs[i].name.empty())
      found.error(indexed(path, i) + ".name", "an environment variable without a name");
}

void alternative_names(const std::vector<std::string>& names, const std::string& path,
                       Found& found) {
  for (std::size_t i = 0; i < names.size(); ++i)
    if (!is_alternative_name(names[i]))
      found.error_if_new(indexed(path, i),
                         fmt::format("\"{}\" is neither an IP address nor a DNS name", names[i]),
                         "use an IP address, a DNS name or a wildcard such as *.example.com");
}

void absolute(const std::string& value, const std::string& path, Found& found) {
  if (value.substr(0, 1) != "/")
    found.error(path, fmt::format("\"{}\" is not an absolute path", value), "start it with /");
}

void repository(const std::string& value, const std::string& path, Found& found) {
  if (!is_image_repository(value))
    found.error(path, fmt::format("invalid image repository \"{}\"", value),
                "use a registry and a lower-case path, such as registry.k8s.io");
}

}  // namespace rules
}  // namespace kcluster
