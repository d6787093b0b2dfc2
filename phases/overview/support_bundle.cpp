#include "phases/overview/support_bundle.h"

#include <algorithm>
#include <array>
#include <fmt/format.h>

#include "archive/tar.h"
#include "base/attempt.h"
#include "base/text.h"
#include "diagnosis/mask.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "observe/node_files.h"

namespace kcluster {
namespace {

constexpr int kNoProgram = 127;
constexpr const char* kDiagnosis = "diagnosis.json";
constexpr std::size_t kLargest = 1u << 20;  // bytes of one file

/// Beside what the components read: folders whose files are taken, by their endings. Those of keys
/// are in no row.
struct BundleFolder {
  const char* folder;
  const char* ending;
};
constexpr BundleFolder kFolders[] = {
    {paths::kubernetes, ".conf"},
    {paths::logs, ".log"},
    {paths::pki, ".crt"},
    {"/etc/kubernetes/pki/etcd", ".crt"},
    {"/etc/sysctl.d", ".conf"},
    {"/etc/modules-load.d", ".conf"},
};
constexpr const char* kFiles[] = {"/etc/resolv.conf",
                                  "/etc/hosts",
                                  "/etc/os-release",
                                  "/proc/meminfo",
                                  "/proc/loadavg",
                                  "/proc/swaps",
                                  "/proc/version",
                                  "/proc/cmdline",
                                  "/proc/self/mountinfo"};
constexpr std::array<const char*, 3> kPrograms[] = {{"kubelet", "--version", "kubelet.txt"},
                                                    {"containerd", "--version", "containerd.txt"},
                                                    {"crio", "--version", "crio.txt"},
                                                    {"runc", "--version", "runc.txt"},
                                                    {"crun", "--version", "crun.txt"}};
constexpr const char* kRuntimes[] = {"containerd", "crio"};  // units
constexpr unsigned kJournalLines = 500;
/// Object or list -> its name in the bundle.
constexpr std::pair<const char*, const char*> kObjects[] = {
    {"/api/v1/nodes", "nodes.json"},
    {"/api/v1/namespaces/kube-system/pods", "pods.json"},
    {"/api/v1/namespaces/kube-system/configmaps/kubeadm-config", "kubeadm-config.json"},
    {"/api/v1/namespaces/kube-system/configmaps/kubelet-config", "kubelet-config.json"},
    {"/api/v1/namespaces/kube-system/configmaps/kube-proxy", "kube-proxy.json"},
    {"/api/v1/namespaces/kube-system/configmaps/coredns", "coredns.json"},
};

void add_file(const std::string& path, const Files& files, std::vector<BundleFile>& all) {
  if (std::ranges::count(all, "files" + path, &BundleFile::name) > 0) return;
  const auto text = attempt([&] { return files.read(path); });
  if (text && *text && (*text)->size() <= kLargest) all.push_back({"files" + path, **text});
}

void add_folder(const BundleFolder& row, const Files& files, std::vector<BundleFile>& all) {
  const auto names = attempt([&] { return files.list(row.folder); });
  if (!names || !*names) return;
  for (const auto& name : **names)
    if (name.ends_with(row.ending)) add_file(std::string(row.folder) + "/" + name, files, all);
}

void add_logs(const Evidence& told, std::vector<BundleFile>& all) {
  all.push_back({"logs/kubelet.log", join(told.kubelet, "\n") + "\n"});
  for (const auto& each : told.containers)
    all.push_back({"logs/" + each.container.name + ".log",
                   state_in_words(each.container) + "\n" + join(each.log, "\n") + "\n"});
}

void add_journals(const System& system, std::vector<BundleFile>& all) {
  for (const std::string unit : kRuntimes)
    if (const auto lines = attempt([&] { return system.journal(unit, kJournalLines); });
        lines && !lines->empty())
      all.push_back({"logs/" + unit + ".log", join(*lines, "\n") + "\n"});
}

/// Lines of a log may look like YAML, which would lose their order.
std::string clean(const BundleFile& file) {
  return file.name.starts_with("logs/") ? mask_text(file.text) : mask_file(file.text, file.name);
}

void append(const BundleFile& file, std::int64_t modified, NewFile& out) {
  const auto bytes = clean(file);
  out.append(tar::header({file.name, bytes.size(), 0600, modified, 0}));
  out.append(bytes);
  out.append(std::string(tar::padding(bytes.size()), '\0'));
}

}  // namespace

std::vector<BundleFile> bundle_files(const Examination& seen, const Files& files,
                                     const System& system) {
  std::vector<BundleFile> all;
  for (const auto& [path, place] : files_without_credentials(files)) add_file(path, files, all);
  for (const auto& row : kFolders) add_folder(row, files, all);
  for (const auto* path : kFiles) add_file(path, files, all);
  add_logs(seen.told, all);
  add_journals(system, all);
  for (const auto& [program, flag, name] : kPrograms)
    if (const auto said = attempt([&] { return system.ask({program, flag}); });
        said && said->exit != kNoProgram)
      all.push_back({std::string("versions/") + name, said->out + said->err});
  return all;
}

std::vector<BundleFile> bundle_objects(const Client& api) {
  std::vector<BundleFile> all;
  for (const auto& [path, name] : kObjects)
    if (const auto found = attempt([&] { return api.get(path); }); found && *found)
      all.push_back({std::string("cluster/") + name, (*found)->dump(2)});
  return all;
}

OutputKind support_bundle_output() {
  const auto recognizes = [](const FileBytes& bytes) {
    const auto entries = attempt([&] { return tar::list(bytes); });
    return entries && std::ranges::count(*entries, kDiagnosis, &tar::Entry::name) > 0;
  };
  return {"a support bundle", recognizes, {0600, Secrecy::secret},
          "choose another name: --bundle of this command is a file to write"};
}

void write_bundle(const Path& path, const std::vector<BundleFile>& all, Time now, Files& files) {
  const auto out = create_output(path, support_bundle_output(), files);
  for (const auto& file : all) append(file, std::chrono::system_clock::to_time_t(now), *out);
  out->append(tar::end());
  out->keep();
}

namespace {

constexpr Millis kAnswerTimeout{10000};

/// The cluster as it was reached; the administrator sees more than the kubelet.
std::vector<BundleFile> reachable_objects(const Examination& seen, const Ports& ports) {
  if (seen.api.server.empty()) return {};
  const bool admin = ports.files.look(paths::admin_conf).has_value();
  const auto found = attempt([&] {
    auto peer =
        endpoint(read_kubeconfig(admin ? paths::admin_conf : paths::kubelet_conf, ports.files));
    peer.url = seen.api.server;
    peer.timeout = kAnswerTimeout;
    return bundle_objects(Client(ports.http(peer), {&ports.clock, kAnswerTimeout}));
  });
  return found.value.value_or(std::vector<BundleFile>{});
}

}  // namespace

std::size_t save_support_bundle(const Path& path, const Examination& seen,
                                const DoctorReport& report, Ports& ports) {
  auto all = bundle_files(seen, ports.files, ports.system);
  for (auto& each : reachable_objects(seen, ports)) all.push_back(std::move(each));
  all.push_back({kDiagnosis, to_json(report).dump(2) + "\n"});
  all.push_back({"versions/kcluster.txt", fmt::format("v{}\n", KCLUSTER_VERSION)});
  write_bundle(path, all, seen.now, ports.files);
  return all.size();
}

}  // namespace kcluster
