#pragma once
#include <set>
#include <string>

#include "plan/machines/survey.h"

/// Which images a node needs where it cannot pull them, and how to get those into the bundle.
namespace kcluster {

/// On a node that was absent while the others got images. It ends when the node has them too.
inline constexpr const char* kMissingImagesTaint = "kcluster.dev/missing-images";

/// Those of its static pods, its sandbox image, and those of all other pods, because any of them
/// may move there. A machine whose last upgrade is in the survey also needs those of its saved
/// manifests.
std::set<std::string> needed_images(const SeenMachine& machine, const Survey& survey);

/// Whether the bundle has the image for that architecture, or leaves it to a registry.
bool is_supplied(const std::string& image, const std::string& architecture,
                 const MachinesFile& file);

/// By the Node's status, which is all that is known of a machine that was not reached.
bool is_known_to_lack(const Json& node, const std::string& image);
bool has_missing_images_taint(const Json& node);

/// Whether the machine is an absent node that lacks images which this run gives to the others.
bool misses_images(const SeenMachine& machine, const MachinesFile& file, const Survey& survey);

/// The command for a bundle with all that the present one has, and with what these flags add.
std::string bundle_command(const MachinesFile& file, std::set<std::string> flags = {});
std::string image_flag(const std::string& image);
/// The remedy for images that are neither on a node nor in the bundle.
std::string how_to_supply(const std::set<std::string>& images, const MachinesFile& file);

}  // namespace kcluster
