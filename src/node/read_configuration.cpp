#include "node/read_configuration.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/warnings.h"
#include "base/yaml.h"
#include "config/load.h"
#include "config/migrate_file.h"
#include "host/output_file.h"
#include "node/reach.h"

namespace kcluster {
namespace {

constexpr std::size_t kMaxBytes = 3u << 20;  // as much as the YAML reader takes

[[noreturn]] void refuse(const std::string& what) {
  throw Error(what, "specify the path of a YAML file, or - for standard input", Exit::usage);
}

/// What a shell hands over without a file, `--config <(make it)`: the number of an open pipe.
std::optional<int> open_pipe(const std::string& path) {
  constexpr std::string_view folder = "/dev/fd/";
  if (path == "-" || path == "/dev/stdin") return STDIN_FILENO;
  const auto number = path.rfind(folder, 0) == 0 ? path.substr(folder.size()) : std::string();
  const bool digits =
      !number.empty() && number.size() < 5 && number.find_first_not_of("0123456789") == number.npos;
  return digits ? std::optional(std::stoi(number)) : std::nullopt;
}

std::string read_pipe(int number, const std::string& path) {
  std::string text;
  std::array<char, 65536> block{};
  for (;;) {
    const auto count = ::read(number, block.data(), block.size());
    if (count < 0) refuse("cannot read the configuration from " + path);
    if (count == 0) return text;
    text.append(block.data(), static_cast<std::size_t>(count));
    if (text.size() > kMaxBytes) refuse(path + " is larger than 3 MiB");
  }
}

/// A Machines file has kubeadm's documents too, but is only replaced by its own conversion.
OutputKind configuration_output(const std::string& converted) {
  const auto is_kubeadms = [](const YamlDocument& document) {
    const auto group = split(string_in(document.root, "/apiVersion"), '/').front();
    return group == "kubeadm.k8s.io" || group == "kubelet.config.k8s.io" ||
           group == "kubeproxy.config.k8s.io";
  };
  const auto recognizes = [=](const FileBytes& bytes) {
    const auto text = first_bytes(bytes, kMaxBytes + 1);
    const auto documents = attempt([&] { return read_yaml(text, ""); });
    return text == converted ||
           (documents && !documents->empty() && std::ranges::all_of(*documents, is_kubeadms));
  };
  return {"a kubeadm configuration", recognizes, {0600},
          "choose another name; without --to, the result goes to standard output"};
}

}  // namespace

std::string read_configuration(const std::string& named, const Files& files) {
  if (const auto pipe = open_pipe(named)) return read_pipe(*pipe, named);
  const auto path = absolute(named);
  const auto stat = attempt([&] { return required(files.look(files.resolved(path)), "no such file"); });
  if (stat && stat->size > kMaxBytes && stat->kind == Stat::Kind::file)
    refuse(path + " is larger than 3 MiB");
  const auto text = attempt([&] { return files.read(path); });
  if (!text) refuse(text.why);
  if (!*text) refuse("there is no configuration file " + path);
  return **text;
}

std::string migrate_configuration(const std::string& path, const std::string& new_path,
                                  Ports& ports) {
  const auto text = read_configuration(path, ports.files);
  const auto migrated = migrate_file(text, path);
  tell_warnings(ports.tell, migrated.warnings);
  if (new_path.empty()) return migrated.text;
  write_output(new_path, configuration_output(text), migrated.text, ports.files);
  return "";
}

Config with_flags(Config config, const InitFlags& flags) {
  auto wishes = merge_flags(std::move(config), flags);
  wishes.init.patches_directory = absolute(wishes.init.patches_directory);
  return wishes;
}

Config read_wishes(const InitFlags& flags, const Ports& ports) {
  Loaded loaded;
  if (flags.config)
    loaded = load_init(read_configuration(*flags.config, ports.files), *flags.config,
                       flags.cluster_is);
  tell_warnings(ports.tell, loaded.warnings);
  return with_flags(std::move(loaded.config), flags);
}

}  // namespace kcluster
