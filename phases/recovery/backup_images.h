#pragma once
#include "host/files.h"
#include "plan/machines/survey.h"
#include "snapshot/verify.h"

namespace kcluster {

/// Makes the survey say which images the machines will need once that backup is restored: those of
/// its pods, and on a blank control plane those of the `archived` manifests, if there are any.
void note_images_of_backup(const FileBytes& snapshot, const SnapshotReport& seen,
                           const Files* archived, Survey& survey);

}  // namespace kcluster
