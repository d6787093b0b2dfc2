#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/shell.h"
#include "base/text.h"
#include "cri/sandbox_image.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

constexpr const char* kContainerd = "/etc/containerd/config.toml";

/// Where containerd's configuration names the image, by the version of the file's format.
struct Place {
  std::string_view format, table, key;
};
constexpr Place kPlaces[] = {
    {"2", R"(plugins."io.containerd.grpc.v1.cri")", "sandbox_image"},
    {"3", R"(plugins."io.containerd.cri.v1.images".pinned_images)", "sandbox"},
};

std::string_view value_of(const std::vector<std::string>& lines, std::string_view key) {
  for (const std::string_view each : lines) {
    const auto line = trim(each);
    if (line.starts_with(key) && trim(line.substr(key.size())).starts_with('='))
      return trim(line.substr(line.find('=') + 1));
  }
  return {};
}

/// Either kind of quotes will do in TOML.
bool has_table(const std::vector<std::string>& lines, const Place& place) {
  for (auto line : lines) {
    std::replace(line.begin(), line.end(), '\'', '"');
    if (trim(line) == fmt::format("[{}]", place.table)) return true;
  }
  return false;
}

/// A sed script that matches the table's line whatever its quotes are.
std::string after_table(const Place& place, const std::string& image) {
  std::string table(place.table);
  std::replace(table.begin(), table.end(), '"', '.');
  return fmt::format(R"(/^ *\[{}\]/a\    {} = "{}")", table, place.key, image);
}

std::string edit_containerd(const std::string& text, const std::string& image) {
  const auto lines = split(text, '\n');
  const auto replace = fmt::format(R"(s|^( *sandbox(_image)? *= *).*|\1"{}"|)", image);
  const auto version = value_of(lines, "version").substr(0, 1);
  const auto format = std::min<std::string_view>(version, "3");  // later ones have kept its tables
  for (const auto& place : kPlaces) {
    if (place.format != format) continue;
    if (!value_of(lines, place.key).empty())
      return fmt::format("sed -Ei {} {}", shell_quoted(replace), kContainerd);
    if (has_table(lines, place))
      return fmt::format("sed -i {} {}", shell_quoted(after_table(place, image)), kContainerd);
    const auto table = fmt::format(R"(\n[{}]\n{} = "{}"\n)", place.table, place.key, image);
    return fmt::format("printf {} >> {}", shell_quoted(table), kContainerd);
  }
  // no file, or one of the first format, which says next to nothing
  const auto all = replace + "; s|SystemdCgroup = false|SystemdCgroup = true|";
  return fmt::format("containerd config default | sed -E {} > {}", shell_quoted(all), kContainerd);
}

std::string edit_crio(const std::string& image) {
  return fmt::format("printf {} > /etc/crio/crio.conf.d/99-sandbox-image.conf",
                     shell_quoted(fmt::format(R"([crio.image]\npause_image = "{}"\n)", image)));
}

}  // namespace

std::string set_sandbox_image(const std::string& runtime, const std::string& image,
                              const Files& files) {
  if (runtime == "cri-o") return "`" + edit_crio(image) + " && systemctl restart crio`";
  if (runtime != "containerd") return "configure the container runtime to use " + image;
  return "`" + edit_containerd(files.read(kContainerd).value_or(""), image) +
         " && systemctl restart containerd`";
}

Findings check_sandbox_image(const CheckPlan& plan, const ReadPorts& look) {
  const bool more_upgrades_follow = plan.upgrade.last() != plan.upgrade.target;
  if (plan.sandbox_image.empty() || more_upgrades_follow) return {};
  const auto cri = attempt([&] { return look.cri(plan.cri_socket); });
  const auto used = cri ? sandbox_image(**cri, look.system) : "";
  if (used.empty()) throw NotChecked("the container runtime has not named its sandbox image");
  if (used == plan.sandbox_image) return {};
  return {warning(
      "SandboxImage",
      fmt::format("the container runtime uses the sandbox image {}, Kubernetes {} comes with {}",
                  used, plan.kubernetes_version.text(), plan.sandbox_image),
      set_sandbox_image((*cri)->version().name, plan.sandbox_image, look.files))};
}

}  // namespace kcluster
