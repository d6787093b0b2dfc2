#include "phases/setup/bundle_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <set>

#include "base/shell.h"
#include "kubernetes/image_name.h"
#include "kubernetes/systems.h"
#include "phases/images/bundle.h"
#include "phases/setup/bundle_delivery.h"
#include "phases/setup/plan/fleet.h"
#include "plan/machines/few_names.h"
#include "plan/machines/needed_images.h"

namespace kcluster {
namespace {

std::string request_words(std::string request) {
  std::ranges::replace(request, ':', ' ');
  return request;
}

class BundleCheck {
 public:
  BundleCheck(const BundleNeeds& needs, const MachinesFile& file, const Survey& survey)
      : needs_(needs), file_(file), survey_(survey) {}

  void check_images(const SeenMachine& machine, Remote& remote) {
    const auto platform = architecture_of(machine.facts->system);
    auto wanted = machine.images.lost;
    for (const auto& image : needs_.machines.at(machine.spec.name).images)
      wanted.insert(stored_image_name(image));
    std::erase_if(wanted, [&](const auto& name) { return is_supplied(name, platform, file_); });
    if (wanted.empty()) return;
    const auto lacking = remote.call(agent::missing_images, {{wanted.begin(), wanted.end()}});
    for (const auto& name : wanted) {
      if (std::ranges::count(lacking, name) == 0) continue;
      note(fmt::format("the image {} for {}", name, platform), machine);
      const std::lock_guard held(lock_);
      missing_images_.insert(name);
    }
  }

  void check_packages(const SeenMachine& machine, Remote& remote, const Fleet& fleet) {
    const auto& needs = needs_.machines.at(machine.spec.name);
    const auto& system = machine.facts->system;
    auto requests = needs.packages;
    if (requests.empty()) return;
    const BundleDelivery delivery(file_, machine, remote);
    if (!delivery.has_packages()) return note("packages for " + system, machine);
    std::ranges::copy(needs.previous_packages, std::back_inserter(requests));
    for (const auto& [request, reason] : delivery.missing_packages(requests))
      if (std::ranges::count(needs.packages, request) > 0)
        note(fmt::format("{} for {} ({})", request_words(request), system, reason), machine);
      else
        fleet.warn(machine.spec.name,
                   fmt::format("the bundle lacks {}, so neither a failed upgrade nor a rollback "
                               "can go back to it; to get it: {}",
                               request_words(request), command()));
  }

  void require_nothing_missing() const {
    Error error("the bundle lacks what this run needs; nothing was changed",
                "create it again on a connected computer: " + command(), Exit::preflight);
    for (const auto& name : needs_.missing_downloads)
      error.findings.push_back({Finding::Weight::error, file_.source, "", "it needs " + name, ""});
    for (const auto& [what, machines] : missing_)
      error.findings.push_back({Finding::Weight::error,
                                few_names(std::vector(machines.begin(), machines.end())), "",
                                "it needs " + what, ""});
    if (!error.findings.empty()) throw error;
  }

 private:
  void note(const std::string& what, const SeenMachine& machine) {
    const std::lock_guard held(lock_);
    missing_[what].insert(machine.spec.name);
  }

  /// The flags that the file does not imply. What the bundle has for absent machines stays.
  std::string command() const {
    const std::lock_guard held(lock_);
    std::set<std::string> flags;
    const auto add_system = [&](const std::string& name) {
      if (find_system(name) && std::ranges::count(file_.bundle_settings.systems, name) == 0)
        flags.insert("--system " + name);
    };
    auto images = images_beyond(file_.version(), missing_images_);
    const auto add_version = [&](const std::string& text) {
      const auto version = Version::parse(text);
      if (!version || version >= Version::parse(file_.version())) return;
      flags.insert("--from " + version->text());
      images = images_beyond(version->text(), images);
    };
    for (const auto& machine : survey_.machines)
      if (machine.facts) add_system(machine.facts->system);
    add_version(survey_.version);
    for (const auto& [name, needs] : needs_.machines)
      for (const auto* requests : {&needs.packages, &needs.previous_packages})
        for (const auto& request : *requests) {
          if (request.starts_with("kubelet:")) add_version(request.substr(request.find(':') + 1));
          if ((request == "skopeo" || request.starts_with("cri-o")) && file_.runtime != "cri-o")
            flags.insert("--runtime cri-o");
        }
    for (const auto& image : file_.bundle_settings.images) images.erase(stored_image_name(image));
    for (const auto& image : images) flags.insert(image_flag(image));
    return bundle_command(file_, flags);
  }

  /// Without those that a bundle for that version has anyway.
  std::set<std::string> images_beyond(const std::string& version,
                                      std::set<std::string> images) const {
    if (find_minor(*Version::parse(version)) != nullptr)
      for (const auto& image : images_in_version(file_, file_.machines.front(), version))
        images.erase(stored_image_name(image));
    return images;
  }

  const BundleNeeds& needs_;
  const MachinesFile& file_;
  const Survey& survey_;
  mutable std::mutex lock_;
  std::set<std::string> missing_images_;
  std::map<std::string, std::set<std::string>> missing_;  ///< the machines, by what they need
};

}  // namespace

void require_in_bundle(const BundleNeeds& needs, const MachinesFile& file, const Survey& survey,
                       Fleet& fleet) {
  if (!file.is_offline()) return;
  BundleCheck check(needs, file, survey);
  fleet.each([&](const MachineSpec& spec, Remote& remote) {
    if (!needs.machines.contains(spec.name)) return;
    check.check_images(survey.machine(spec.name), remote);
    check.check_packages(survey.machine(spec.name), remote, fleet);
  });
  fleet.refuse_if_unfit();
  check.require_nothing_missing();
  if (file.bundle_settings.public_key.empty())
    fleet.warn(survey.leader,
               "the bundle's signature is not checked, because the file has no bundle.publicKey");
}

}  // namespace kcluster
