#pragma once
#include "config/faults.h"
#include "config/schema.h"

namespace kcluster {

/// Notes each key that the kind does not have (with the one that was probably meant) and each value
/// of the wrong type. Values are never quoted: a token may stand where it does not belong.
void check(const Kind& kind, const YamlDocument& yaml, Faults& faults);

/// For kcluster's own kinds: a number or a boolean where the kind takes a string becomes the text
/// that the user wrote. kubeadm refuses those in its kinds.
void take_scalars_as_written(const Kind& kind, YamlDocument& yaml);

/// Notes that the value at `pointer` names no patch release of Kubernetes, and suggests one.
void note_inexact_version(const YamlDocument& yaml, const std::string& pointer, Faults& faults);

}  // namespace kcluster
