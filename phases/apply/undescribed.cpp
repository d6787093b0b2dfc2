#include "phases/apply/undescribed.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/text.h"
#include "kube/kubelet_flag.h"
#include "kube/static_pod_manifests.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/versions.h"
#include "manifest/static_pod.h"
#include "observe/surroundings.h"
#include "phases/apply/own_registries.h"
#include "phases/reconfigure/configure.h"
#include "phases/reconfigure/draft.h"
#include "phases/reconfigure/other_nodes.h"
#include "plan/images.h"
#include "plan/pods/mounts.h"
#include "report/manual_changes.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

/// init and join set these, or the kubelet's package does.
constexpr std::string_view kUsualKubeletFlags[] = {"--bootstrap-kubeconfig",
                                                   "--container-runtime-endpoint",
                                                   "--hostname-override",
                                                   "--node-ip",
                                                   "--register-with-taints",
                                                   "--pod-infra-container-image",
                                                   "--config",
                                                   "--kubeconfig"};

Words words_of(std::string line, std::string_view separators) {
  std::ranges::replace_if(
      line, [&](char each) { return separators.find(each) != std::string_view::npos; }, ' ');
  auto words = split(line, ' ');
  std::erase(words, "");
  return words;
}

class Omissions {
 public:
  Omissions(const Config& config, const std::set<std::string>& managed, const Ports& ports)
      : config_(config), managed_(managed), ports_(ports), files_(ports.files) {}

  void add_manual_edits(const std::vector<StaleSetting>& stale) {
    const auto around = observe_surroundings(config_, files_, ports_.system, {});
    for (const auto& edit : manual_edits(config_, around, files_)) {
      const auto is_it = [&](const StaleSetting& each) {
        return !each.why_not_taken.empty() && decides(each.change.key, edit);
      };
      const bool is_etcd_image = edit.component == "etcd" && edit.kind == ManualChange::Kind::image;
      if (is_etcd_image || std::ranges::any_of(stale, is_it)) continue;
      // Whole containers and volumes may hold secrets in any form, so they are only named.
      const bool shows_value =
          edit.kind == ManualChange::Kind::flag || edit.kind == ManualChange::Kind::image;
      add("a manual change: " + (shows_value ? change_words(edit) : change_subject(edit)));
    }
  }

  /// An older patch release only tells which kubeadm last upgraded it.
  void add_etcd_image() {
    if (config_.cluster.external_etcd) return;
    const auto image = pod_image(read_pod(files_, "etcd"), "etcd");
    const auto usual = image_tag(etcd_image(config_.cluster));
    const auto running = Version::parse(image_tag(image)), configured = Version::parse(usual);
    if (!image.empty() && configured &&
        (!running || *running > *configured || running->minor != configured->minor))
      add(
          fmt::format("the etcd image {} instead of {}; etcd.local.imageTag would keep upgrades "
                      "from changing it",
                      image, usual));
  }

  void add_static_pods() {
    for (const std::string path : static_pod_manifests(files_)) {
      const auto is_it = [&](const char* pod) { return path == manifest_path(pod); };
      if (!managed_.contains(path) && std::ranges::none_of(kControlPlanePods, is_it))
        add("the static pod " + path);
    }
  }

  void add_kubelet_flags() {
    for (const auto& [path, text] : kubelet_flag_files(files_)) {
      Words flags;
      for (const auto& line : split(text, '\n')) {
        const auto key = trim(line).substr(0, trim(line).find('='));
        if (key.starts_with('#') || (key.starts_with("Exec") && key != "ExecStart")) continue;
        for (const auto& word : words_of(line, "\t\r\"'=\\"))
          if (word.starts_with("--") && std::ranges::count(kUsualKubeletFlags, word) == 0 &&
              std::ranges::count(flags, word) == 0)
            flags.push_back(word);
      }
      if (!flags.empty() && !managed_.contains(path))
        add(fmt::format("the kubelet's {} in {}", join(flags, ", "), path));
    }
    if (const auto path = kubelet_config_file(files_); path != paths::kubelet_config)
      add("the kubelet's configuration file at " + path);
  }

  void add_hosts_lines() {
    constexpr const char* kHosts = "/etc/hosts";
    const auto host = lower(split_host_port(config_.cluster.control_plane_endpoint).host);
    if (host.empty() || host == "localhost" || parse_ip(host) || managed_.contains(kHosts)) return;
    for (const auto& line : split(files_.read(kHosts).value_or(""), '\n'))
      if (const auto words = words_of(lower(line.substr(0, line.find('#'))), "\t\r");
          std::ranges::count(words, host) > 0)
        add(fmt::format("the line \"{} {}\" in {}, which resolves the endpoint", words.front(),
                        host, kHosts));
  }

  void add_registries() {
    for (const auto& [path, servers] : own_registries(config_.init.node.cri_socket, files_))
      if (!managed_.contains(path))
        add("registry settings in " + path + (servers.empty() ? "" : ": " + join(servers, ", ")));
  }

  /// What cannot be read does not keep the file from being printed.
  template <class Look>
  void check(const char* subject, const Look& look) {
    if (const auto done = attempt(look); !done)
      lines_.push_back(fmt::format("{} could not be checked: {}", subject, done.why));
  }

  Words take() { return std::move(lines_); }

 private:
  void add(const std::string& what) {
    lines_.push_back(fmt::format("not in this file: {} has {}", config_.init.node.name, what));
  }

  const Config& config_;
  const std::set<std::string>& managed_;
  const Ports& ports_;
  const Files& files_;
  Words lines_;
};

}  // namespace

Words undescribed(const Config& config, const std::vector<StaleSetting>& stale,
                  const std::set<std::string>& managed, const Ports& ports) {
  Omissions found(config, managed, ports);
  found.check("the manifests", [&] {
    found.add_static_pods();
    found.add_manual_edits(stale);
    found.add_etcd_image();
  });
  found.check("the kubelet's flags", [&] { found.add_kubelet_flags(); });
  found.check("/etc/hosts", [&] { found.add_hosts_lines(); });
  found.check("the runtime's registries", [&] { found.add_registries(); });
  return found.take();
}

}  // namespace kcluster
