#pragma once
#include <functional>
#include <set>
#include <string>

#include "machines/executor/executor.h"
#include "phases/setup/plan/fleet.h"

namespace kcluster {

/// For a file with a bundle: reads which images the pods and the machines have, and notes the
/// members on which that load has something to do. A runtime that does not respond is skipped,
/// because a repair or a reboot has to come first.
void survey_images(const MachinesFile& file, Fleet& fleet, Survey& survey,
                   const std::function<LoadBundle(const SeenMachine&)>& plan_load,
                   const std::set<std::string>& left_out = {});

/// The same for plan_images_in_use(), on the nodes of an offline cluster.
void survey_lost_images(Members& members);

/// Does that, and puts plan_image_reload() before the command's plan. Throws Error (exit preflight)
/// if a control plane could not start again.
void reload_images_first(Executor& executor, Members& members);

}  // namespace kcluster
