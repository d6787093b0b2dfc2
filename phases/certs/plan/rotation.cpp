#include "phases/certs/plan/rotation.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr const char* kStages[] = {"trust", "sign", "drop"};
constexpr int kVersion = 1;

std::vector<std::string> pem_blocks(const std::string& text) {
  std::vector<std::string> blocks;
  std::string block;
  for (const auto& line : split(text, '\n')) {
    if (line.starts_with("-----BEGIN ")) block.clear();
    block += std::string(trim(line)) + "\n";
    if (line.starts_with("-----END ")) blocks.push_back(block);
  }
  return blocks;
}

/// However their lines are wrapped.
bool same_block(std::string left, std::string right) {
  std::erase(left, '\n');
  std::erase(right, '\n');
  return left == right;
}

}  // namespace

const RotatablePart& rotatable(const std::string& name) {
  for (const auto& part : kRotatable)
    if (name == part.name) return part;
  throw Error("unknown CA \"" + name + "\"", "use cluster, etcd, front-proxy, sa or all",
              Exit::usage);
}

std::string stage_name(RotationStage stage) { return kStages[static_cast<int>(stage)]; }

std::vector<std::string> Rotation::part_names() const {
  std::vector<std::string> names;
  for (const auto& part : parts) names.push_back(part.first);
  return names;
}

const std::string& Rotation::signer(const std::string& part) const {
  return stage == RotationStage::trust ? parts.at(part).from : parts.at(part).to;
}

std::string Rotation::mark() const {
  return id + (reversed ? "/rollback/" : "/") + stage_name(stage);
}

bool Rotation::strands_pods() const {
  return (parts.contains("cluster") && (compromised || stage == RotationStage::trust)) ||
         (parts.contains("sa") && (compromised || stage == RotationStage::sign));
}

Rotation rolled_back(Rotation rotation) {
  if (rotation.reversed) return rotation;
  if (rotation.stage == RotationStage::drop)
    throw Error("the old CAs are no longer trusted, so the rotation cannot be rolled back",
                "finish it: kcluster certs rotate-ca", Exit::usage);
  for (auto& [name, pair] : rotation.parts) std::swap(pair.from, pair.to);
  if (rotation.stage == RotationStage::trust) rotation.stage = RotationStage::drop;
  rotation.reversed = true;
  rotation.settled.clear();
  return rotation;
}

std::string trust_bundle(const Rotation& rotation, const std::string& part,
                         const std::string& present) {
  const auto& [from, to] = rotation.parts.at(part);
  auto bundle = rotation.signer(part);
  if (rotation.stage != RotationStage::drop)
    bundle += rotation.stage == RotationStage::trust ? to : from;
  if (rotation.compromised) return bundle;
  for (const auto& block : pem_blocks(present))
    if (!same_block(block, from) && !same_block(block, to)) bundle += block;
  return bundle;
}

Json rotation_document(const Rotation& rotation) {
  Json parts;
  for (const auto& [name, pair] : rotation.parts)
    parts[name] = {{"from", pair.from}, {"to", pair.to}};
  return {{"version", kVersion},
          {"id", rotation.id},
          {"parts", parts},
          {"stage", stage_name(rotation.stage)},
          {"compromised", rotation.compromised},
          {"reversed", rotation.reversed},
          {"settled", rotation.settled}};
}

Rotation parse_rotation(const Json& document, const std::string& source) {
  const auto* stage =
      std::find(std::begin(kStages), std::end(kStages), string_in(document, "/stage"));
  Rotation rotation{string_in(document, "/id"),
                    {},
                    static_cast<RotationStage>(stage - std::begin(kStages)),
                    value_in(document, "/compromised") == true,
                    value_in(document, "/reversed") == true,
                    string_in(document, "/settled")};
  bool valid = value_in(document, "/version") == kVersion && stage != std::end(kStages);
  for (const auto& [name, pair] : value_in(document, "/parts").items()) {
    const Rotation::Pair read{string_in(pair, "/from"), string_in(pair, "/to")};
    valid = valid && pem_blocks(read.from).size() == 1 && pem_blocks(read.to).size() == 1;
    rotation.parts[rotatable(name).name] = read;
  }
  if (valid && !rotation.parts.empty()) return rotation;
  throw Error(source + " does not describe a CA rotation that this kcluster can read",
              "use the same version of kcluster on every node");
}

}  // namespace kcluster
