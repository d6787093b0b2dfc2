#include "phases/backup/copy/named_files.h"

#include <set>

#include "base/attempt.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/pod_command.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

struct NamedFileCopier {
  const Json& pod;
  const Files& source;
  const Path& root;
  Files& files;
  std::set<Path> visited = {};

  /// `name` is any text that may be a path in the container, also one relative to `directory`.
  void take(const std::string& name, const Path& directory) {
    constexpr std::uint64_t kLargestFile = 16 << 20;
    const auto inside = (directory / name).lexically_normal();
    const auto outside = host_path(pod, "kube-apiserver", inside);
    if (outside.empty() || !visited.insert(inside).second) return;
    // A text such as a certificate in base64 is too long for a file's name.
    const auto stat = attempt([&] { return source.look(source.resolved(outside)); });
    if (!stat || !*stat) return;
    if ((*stat)->kind == Stat::Kind::folder && name.starts_with('/'))
      take_manifests(inside, source.resolved(outside));
    if ((*stat)->kind != Stat::Kind::file || (*stat)->size > kLargestFile) return;
    const Secret text(source.read(source.resolved(outside)).value_or(""));
    files.write(root / inside.relative_path(), text.reveal(), {0600, Secrecy::secret});
    if (const auto documents = attempt([&] { return read_yaml(text.reveal(), outside); }))
      for (const auto& document : *documents) take_values(document.root, inside.parent_path());
  }

  void take_values(const Json& value, const Path& directory) {
    if (value.is_string()) take(value.get<std::string>(), directory);
    if (value.is_structured())
      for (const auto& each : value) take_values(each, directory);
  }

  /// An admission configuration can name a directory of policies.
  void take_manifests(const Path& inside, const Path& outside) {
    files.make_dir(root / inside.relative_path(), 0700);
    for (const auto& name : source.list(outside).value_or(std::vector<std::string>()))
      if (name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json"))
        take(name, inside);
  }
};

}  // namespace

void copy_named_files(const std::vector<std::string>& command, const Json& pod, const Files& source,
                      const Path& root, Files& files) {
  NamedFileCopier copier{pod, source, root, files};
  for (const auto& flag : flags_of(command)) {
    copier.take(flag.value, "/");
    // As in --tls-sni-cert-key=CRT,KEY:DOMAIN.
    for (const auto& part : split(replace_text(flag.value, ":", ","), ',')) copier.take(part, "/");
  }
}

}  // namespace kcluster
