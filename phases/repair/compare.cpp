#include "phases/repair/compare.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/net.h"
#include "base/text.h"
#include "config/machines.h"
#include "diagnosis/ailments.h"
#include "diagnosis/differences.h"
#include "kube/kubeconfig.h"
#include "kubernetes/node_files.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "manifest/static_pod.h"
#include "node/etcd/identity.h"
#include "observe/examine.h"
#include "observe/tracked_objects.h"
#include "phases/repair/configured_state.h"
#include "plan/pods/static_pod.h"
#include "workflow/healthy_record.h"

namespace kcluster {
namespace {

using Source = ChangedFile::Source;

bool has_causes(const Examination& seen) {
  return std::ranges::any_of(find_ailments(seen), [](const Ailment& each) {
    return each.weight == AilmentRow::Weight::cause && each.name != "user-kubeconfig";
  });
}

bool has_network_file(const TrackedFiles& files) {
  return std::ranges::any_of(files,
                             [](auto& each) { return each.second.reader == readers::network; });
}

/// A typo spoils the address in one manifest, whereas a machine that has moved lacks that of each.
bool has_moved(const Examination& seen) {
  bool names_an_address = false;
  for (const auto& each : seen.manifests) {
    if (each.address.empty()) continue;
    if (std::ranges::count(seen.machine.addresses, each.address, &Facts::Address::ip) > 0)
      return false;
    names_an_address = true;
  }
  return names_an_address;
}

class Comparison {
 public:
  Comparison(const Examination& seen, Ports& ports)
      : seen_(seen),
        ports_(ports),
        present_(tracked_files(ports.files)),
        record_(read_healthy_record(ports.files)) {}

  void with_record() {
    if (!record_) return;
    for (const auto& [path, file] : record_->files)
      add({path, file.reader, text_of(path, file.reader), file.text, Source::record, file.mode});
    // The first CNI configuration arrives when the pod network is installed.
    for (const auto& [path, file] : present_)
      if (!record_->files.contains(path) && record_->patterns.contains(file.pattern) &&
          !is_tracked_kubeconfig(path) && !path.starts_with(paths::manifests) &&
          (file.reader != readers::network || has_network_file(record_->files)))
        add({path, file.reader, file.text, std::nullopt});
    for (const auto& [name, text] : record_->objects)
      if (const auto& live = seen_.api.workloads.objects; live.contains(name))
        add({name, reader_of_object(name), live.at(name), text});
  }

  /// Where the record has the same text, it may have caught a mistake that showed only later.
  void with_configuration() {
    // The files would be rendered with the new address, and the old one would look like an edit.
    if (has_moved(seen_)) return;
    for (const auto& [path, text] : configured_texts(seen_, ports_)) {
      ChangedFile file{path, readers::kubelet, {}, text, Source::configuration, 0644};
      if (file.is_object()) {
        file.reader = reader_of_object(path);
        file.present = seen_.api.workloads.objects.at(path);
      } else {
        if (path.starts_with(paths::manifests)) file.reader = Path(path).stem(), file.mode = 0600;
        file.present = text_of(path, file.reader);
      }
      file.needs_pointer =
          path == "configmap/kube-proxy" ||
          (record_ && (record_->files.contains(path) || record_->objects.contains(path)));
      add(std::move(file));
    }
  }

  /// A component with a wrong server in its kubeconfig looks healthy, and does nothing.
  void try_servers() {
    for (const auto& [path, file] : present_) {
      const auto server = is_tracked_kubeconfig(path) ? only_server_in(file.text) : "";
      const auto other = server.empty() ? "" : other_server(path, server);
      if (other.empty() || other == server || server == seen_.api.server) continue;
      const auto fault = silence_of(server, path);
      if (fault.empty() || !silence_of(other, path).empty()) continue;
      add({path, file.reader, file.text, replace_text(file.text, server, other),
           Source::configuration, file.mode});
      if (auto* changed = find(path))
        changed->fault = fmt::format("{} does not respond ({}), but {} does", server, fault, other);
    }
  }

  std::vector<ChangedFile> result() const { return changed_; }

 private:
  std::optional<std::string> text_of(const std::string& path, const std::string& reader) const {
    const auto file = read_tracked_file(path, reader, ports_.files);
    return file ? std::optional(file->text) : std::nullopt;
  }

  ChangedFile* find(const std::string& path) {
    const auto found = std::ranges::find(changed_, path, &ChangedFile::path);
    return found == changed_.end() ? nullptr : &*found;
  }

  /// Podman reads some of CRI-O's files, also on a node that has containerd.
  bool is_of_other_runtime(const std::string& path) const {
    const auto* place = find_usual_place(path);
    const auto runtime = runtime_of_socket(seen_.runtime.socket);
    return place && place->is_of_runtime() && !runtime.empty() && place->component != runtime;
  }

  /// Whether `config revert` could write the reference.
  bool can_restore(const ChangedFile& file) const {
    if (file.is_object()) return true;
    const auto there = attempt([&] { return ports_.files.read(file.path); });
    return there && (file.present || !*there) &&
           (!file.reference || with_credentials(*file.reference, there->value_or("")));
  }

  void add(ChangedFile file) {
    if (find(file.path) || is_of_other_runtime(file.path) || !can_restore(file)) return;
    if (file.reader == "etcd" && file.present && file.reference) keep_data_directory(file);
    if (file.present.has_value() != file.reference.has_value() ||
        !line_differences(file.reference.value_or(""), file.present.value_or("")).empty())
      changed_.push_back(std::move(file));
  }

  /// People restore etcd into a new directory. Unless nothing else was edited, going back to the
  /// old one would turn the cluster's time back without a word.
  void keep_data_directory(ChangedFile& file) const {
    const auto directory_in = [](const std::string& manifest) {
      return attempt([&] { return etcd_data_folder(manifest); }).value.value_or("");
    };
    const auto before = directory_in(*file.reference);
    const auto all = line_differences(*file.reference, *file.present);
    std::vector<Difference> others;
    bool has_data = false;
    for (const auto& each : all) {
      const auto line = each.present.size() == 1 ? each.present.front() : "";
      const auto path = line.substr(std::min(line.find('/'), line.size()));
      if (before.empty() || each.reference.size() != 1 || !each.reference.front().ends_with(before))
        others.push_back(each);
      else
        has_data |= path.starts_with('/') && ports_.files.look(Path(path) / "member/snap/db");
    }
    if (has_data && !others.empty()) file.reference = without_differences(*file.present, others);
  }

  /// The one that worked before, or else the usual port. A balancer on this node has its own row.
  std::string other_server(const std::string& path, const std::string& server) const {
    if (record_ && record_->files.contains(path))
      return only_server_in(record_->files.at(path).text);
    const auto host = url_host(server);
    return is_loopback_host(host) ? "" : "https://" + host_port(host, ports::apiserver);
  }

  /// "": an API server of this cluster responds there.
  std::string silence_of(const std::string& server, const std::string& kubeconfig) const {
    return attempt([&] {
             Endpoint peer{server, read_kubeconfig(kubeconfig, ports_.files).authorities};
             peer.timeout = Seconds(3);
             ports_.http(peer)->get("/livez");
           })
        .why;
  }

  const Examination& seen_;
  Ports& ports_;
  TrackedFiles present_;
  std::optional<HealthyRecord> record_;
  std::vector<ChangedFile> changed_;
};

/// Whether its reader has started with this version, and has run long enough to fail by it.
bool has_worked(const std::string& path, const TrackedFile& file, const Examination& seen) {
  constexpr Seconds kTrial{30};
  const auto runs_with_it = [&](std::optional<Time> started) {
    return started && *started >= std::chrono::floor<Seconds>(file.modified) &&
           seen.now - *started >= kTrial;
  };
  if (file.reader == readers::kubectl) return true;
  if (file.reader == readers::kubelet) return runs_with_it(seen.kubelet.since);
  if (file.reader == readers::network || is_read_at_each_use(path))
    return seen.cni.last_pod_start >= file.modified;
  if (file.reader == readers::runtime)
    return runs_with_it(seen.runtime.since) && seen.cni.last_pod_start >= seen.runtime.since;
  const auto* own = seen.told.find(file.reader);
  return own && runs_with_it(Time(std::chrono::duration_cast<Time::duration>(
                    std::chrono::nanoseconds(own->container.started))));
}

/// A first record has no better version of any file, so it takes them all. The same goes for the
/// places that an earlier release did not track.
TrackedFiles healthy_files(const std::optional<HealthyRecord>& before, const Examination& seen,
                           const Files& files) {
  auto all = tracked_files(files);
  if (!before) return all;
  auto result = before->files;
  const auto is_untracked_so_far = [&](const std::string& path, const TrackedFile& file) {
    return !before->files.contains(path) && is_tracked_path(path) &&
           !before->patterns.contains(file.pattern);
  };
  for (const auto& [path, file] : all)
    if (has_worked(path, file, seen) || is_untracked_so_far(path, file) ||
        (file.reader == readers::network && !has_network_file(before->files)))
      result[path] = file;
  // A file that is gone may be missed only at its reader's next start.
  std::erase_if(result, [&](const auto& each) {
    const auto directory = files.look(Path(each.first).parent_path());
    return !all.contains(each.first) &&
           has_worked(each.first,
                      {each.second.reader, "", 0, directory ? directory->modified : Time()}, seen);
  });
  return result;
}

}  // namespace

Examination examine_and_compare(Ports& ports, Render render) {
  auto seen = examine(read_only(ports));
  if (seen.role == Examination::Role::none) return seen;
  Comparison comparison(seen, ports);
  comparison.with_record();
  comparison.try_servers();
  if (render == Render::always || (render == Render::if_unhealthy && has_causes(seen)))
    comparison.with_configuration();
  seen.changed = comparison.result();
  return seen;
}

void record_if_healthy(const Examination& seen, Ports& ports) {
  if (seen.role == Examination::Role::none || seen.api.server.empty() || !seen.late.empty() ||
      has_causes(seen))
    return;
  attempt([&] {
    if (const auto lock = ports.system.lock(paths::rest_lock))
      write_healthy_record(
          {seen.now, healthy_files(read_healthy_record(ports.files), seen, ports.files),
           seen.api.workloads.objects},
          ports.files);
  });
}

}  // namespace kcluster
