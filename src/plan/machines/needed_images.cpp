#include "plan/machines/needed_images.h"

#include <algorithm>
#include <filesystem>

#include "base/json_in.h"
#include "base/shell.h"
#include "base/text.h"
#include "kubernetes/image_name.h"
#include "plan/images.h"

namespace kcluster {

std::set<std::string> needed_images(const SeenMachine& machine, const Survey& survey) {
  auto needed = survey.pod_images.value_or(std::set<std::string>());
  needed.insert(machine.images.own.begin(), machine.images.own.end());
  if (!machine.upgrade.is_null())
    needed.insert(machine.images.saved.begin(), machine.images.saved.end());
  return needed;
}

bool is_supplied(const std::string& image, const std::string& architecture,
                 const MachinesFile& file) {
  return file.bundle_settings.excludes(image) ||
         std::ranges::any_of(file.bundled_images, [&](const BundledImage& each) {
           return each.name == image && each.architecture == architecture;
         });
}

bool is_known_to_lack(const Json& node, const std::string& image) {
  constexpr std::size_t kMostListed = 50;  // by a kubelet, which leaves out the smallest
  const auto& listed = list_in(node, "/status/images");
  return listed.size() < kMostListed && std::ranges::none_of(listed, [&](const Json& each) {
           return std::ranges::count(list_in(each, "/names"), Json(image)) > 0;
         });
}

bool has_missing_images_taint(const Json& node) {
  return std::ranges::any_of(list_in(node, "/spec/taints"), [](const Json& each) {
    return string_in(each, "/key") == kMissingImagesTaint;
  });
}

bool misses_images(const SeenMachine& machine, const MachinesFile& file, const Survey& survey) {
  const auto node = survey.nodes.find(machine.spec.name);
  if (machine.facts || node == survey.nodes.end() ||
      std::ranges::none_of(survey.machines, &SeenMachine::lacks_bundled_images))
    return false;
  const auto of_workers = worker_images(file.config);
  return std::ranges::any_of(file.bundled_images, [&](const BundledImage& each) {
    const auto is_it = [&](const std::string& name) {
      return stored_image_name(name) == each.name;
    };
    return (each.is_for_all || std::ranges::any_of(of_workers, is_it)) &&
           each.architecture == string_in(node->second, "/status/nodeInfo/architecture") &&
           is_known_to_lack(node->second, each.name);
  });
}

/// Only its owner knows where the private key is, so this takes the manual's name for it.
std::string bundle_command(const MachinesFile& file, std::set<std::string> flags) {
  flags.insert(file.bundle_flags.begin(), file.bundle_flags.end());
  if (std::filesystem::path key = file.bundle_settings.public_key; !key.empty()) {
    const auto beside = std::filesystem::path(file.source).parent_path();
    key.replace_extension(key.extension() == ".pem" ? ".key" : ".pem");
    flags.insert("--sign-key " + shell_word((beside / key.filename()).string()));
  }
  auto text = file.command("bundle create");
  for (const auto& flag : flags) text += " " + flag;
  return text;
}

std::string image_flag(const std::string& image) { return "--image " + shell_word(image); }

std::string how_to_supply(const std::set<std::string>& images, const MachinesFile& file) {
  std::set<std::string> flags;
  for (const auto& image : images) flags.insert(image_flag(image));
  return "create the bundle again on a connected computer with `" + bundle_command(file, flags) +
         "`; --image also takes the file of `docker save`. If the machines reach its registry, "
         "list "
         "that in bundle.excludeImages instead";
}

}  // namespace kcluster
