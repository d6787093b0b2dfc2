#include "phases/certs/report/rotation.h"

#include <fmt/format.h>

#include "base/text.h"
#include "kubernetes/paths.h"

namespace kcluster {
namespace {

Json summary(const Rotation& rotation) {
  return {{"id", rotation.id},
          {"parts", rotation.part_names()},
          {"stage", stage_name(rotation.stage)},
          {"compromised", rotation.compromised},
          {"rollback", rotation.reversed}};
}

std::string indented(const std::vector<std::string>& lines) {
  return "  " + join(lines, "\n  ") + "\n";
}

}  // namespace

std::string stage_description(const Rotation& rotation) {
  const auto parts = join(rotation.part_names(), ", ");
  if (rotation.compromised)
    return fmt::format(
        "rotation of {} after a compromise: the old keys stop working at once.\n"
        "Pods keep running, but nodes, pods and users that rely on the old keys cannot use the API "
        "until they have the new ones.\n"
        "A new etcd CA takes the API down until most control planes have it.\n",
        parts);
  const char *to = rotation.reversed ? "old" : "new", *from = rotation.reversed ? "new" : "old";
  const std::string effects[] = {"trust the new keys beside the old ones",
                                 fmt::format("sign everything with the {} keys", to),
                                 fmt::format("stop trusting the {} keys", from)};
  const auto number = static_cast<std::size_t>(rotation.stage);
  auto words =
      fmt::format("{} of {}, stage {} of 3: {}\n", rotation.reversed ? "rollback" : "rotation",
                  parts, number + 1, effects[number]);
  if (!rotation.parts.contains("cluster")) return words;
  if (rotation.stage == RotationStage::drop)
    return words +
           fmt::format("client certificates of the {} CA stop working, also in ~/.kube/config\n",
                       from);
  return words +
         fmt::format(
             "before the next stage, replace your copies of {} and reissue other kubeconfigs\n",
             paths::admin_conf);
}

Result rotation_result(const Rotation& rotation, const std::vector<std::string>& pending,
                       const std::vector<std::string>& pods) {
  auto value = summary(rotation);
  value.update({{"pending", pending}, {"pods", pods}});
  auto words = stage_description(rotation) + "\n";
  if (!pending.empty())
    words +=
        fmt::format("next, run `kcluster certs rotate-ca{}` on these nodes, in this order:\n{}",
                    rotation.compromised ? " --from FILE" : "", indented(pending));
  else if (!pods.empty())
    words += "these pods may hold the previous CA bundle or token:\n" + indented(pods) +
             "next, on a control plane: kcluster certs rotate-ca --restart-workloads\n";
  else
    words += "every node has this stage; next, on a control plane: kcluster certs rotate-ca\n";
  return {"rotation", value, words};
}

Result finished_rotation_result(const Rotation& rotation) {
  auto value = summary(rotation);
  value["stage"] = "done";
  const auto parts = join(rotation.part_names(), ", ");
  if (rotation.reversed)
    return {"rotation", value, "the rotation of " + parts + " is rolled back\n"};
  auto words =
      "the rotation of " + parts +
      " is complete\nolder backups contain the old keys; take a new one: kcluster etcd backup\n";
  if (rotation.compromised)
    words +=
        "delete the files you copied to the nodes; review RBAC, tokens, workloads and Secrets, "
        "which the old keys gave access to\n";
  return {"rotation", value, words};
}

}  // namespace kcluster
