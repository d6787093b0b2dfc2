#include "diagnosis/ailments.h"

#include <algorithm>

#include "diagnosis/causes.h"
#include "diagnosis/mask.h"
#include "kubernetes/remedy_commands.h"

namespace kcluster {
namespace {

/// Rows about what the kubelet starts: old news as long as all of it runs.
constexpr std::string_view kOfPods[] = {"cgroup-driver",    "sandbox-image", "oci-runtime",
                                        "image-impossible", "image-missing", "container-create",
                                        "manifest-invalid"};

/// A cause that explains `listed` also explains `effect`, so its row need not name both.
struct Implied {
  std::string_view listed, effect;
};

constexpr Implied kImplied[] = {
    // Whatever stops a component also keeps it starting.
    {"etcd-down", "starting"},
    {"api-down", "starting"},
    {"managers", "starting"},
    // Whatever stops pods also leaves some without a sandbox or a node.
    {"pods", "pod-sandbox"},
    {"pods", "no-pods"},
    {"not-ready", "pod-sandbox"},
    {"managers", "not-scheduled"},
    // Its clients may show that the API server is down while it still passes its own health check.
    {"api-down", "api-unreachable"},
};

const CauseRow* find_cause(std::string_view name) {
  for (const auto& row : known_causes())
    if (row.name == name) return &row;
  return nullptr;
}

bool names_any(const std::string& line, const std::set<std::string>& components) {
  return std::any_of(components.begin(), components.end(),
                     [&](const std::string& name) { return line.find(name) != std::string::npos; });
}

/// Static pods whose manifests are here, and that run.
std::set<std::string> sound_pods(const Examination& seen, const std::set<std::string>& troubled) {
  std::set<std::string> names;
  for (const auto& each : seen.manifests)
    if (!troubled.contains(each.component)) names.insert(each.component);
  return names;
}

/// The journal outlives its reasons: of a kubelet that is well only those lines count that tell of
/// what is not; of one that is not well none that tell of what is.
Evidence that_counts(const Examination& seen) {
  auto told = seen.told;
  told.kubelet = recent(told.kubelet);
  // The packaged kubelet exits again and again before init or join, as it has no configuration.
  if (seen.role == Examination::Role::none) told.kubelet.clear();
  const auto troubled = seen.troubled();
  const auto sound = sound_pods(seen, troubled);
  std::erase_if(told.kubelet, [&](const std::string& line) {
    if (names_any(line, troubled)) return false;
    return seen.kubelet_well() || names_any(line, sound);
  });
  std::erase_if(told.containers, [&](const ContainerEvidence& each) {
    return !troubled.contains(each.container.name) || seen.is_unapplied(each.container.name);
  });
  return told;
}

bool explains(const Ailment& cause, std::string_view effect) {
  const auto row = std::ranges::find(ailment_table(), cause.name, &AilmentRow::name);
  const auto lists = [&](std::string_view name) {
    return std::ranges::count(row->explains, name) > 0 ||
           std::ranges::count(cause.proof.also_explains, name) > 0;
  };
  return lists(effect) || std::ranges::any_of(kImplied, [&](const Implied& each) {
           return each.effect == effect && lists(each.listed);
         });
}

/// kubectl has no kubeconfig on a worker.
std::string fitted_remedy(const std::string& remedy, const Examination& seen) {
  const bool needs_admin = seen.role == Examination::Role::worker && remedy.starts_with("`kubectl");
  return (needs_admin ? "on a control plane: " : "") + for_runtime(remedy, seen.runtime.socket);
}

void fit_to_offline_node(std::string_view name, Proof& proof) {
  const auto tells_of_pull = [](const std::string& line) {
    return names_any(line, {"ErrImagePull", "ImagePullBackOff", "ailed to pull image"});
  };
  if (name == "sandbox-image" || name == "image-missing" || tells_of_pull(proof.what) ||
      std::ranges::any_of(proof.shown_by, tells_of_pull))
    proof.remedy = fmt::format(
        "this node has its images from a bundle: `{}` loads what it has lost, as does `kcluster "
        "bundle load FILE` on the node; if the bundle lacks the image, create it again with "
        "`--image NAME`",
        remedy_commands::apply);
  else if (name == "clock" || name == "clock-unsynchronised" || name == "not-yet-valid")
    proof.remedy += "; without a time server, set the clock with `date -s 'YYYY-MM-DD hh:mm:ss'`";
}

std::vector<Ailment> ailments_of_findings(const AilmentRow& row, const Examination& seen) {
  std::vector<Ailment> found;
  for (const auto& each : seen.findings) {
    if (each.name != row.name) continue;
    const bool does_harm = each.is_problem() && each.due.value_or(seen.now) <= seen.now;
    const auto place = each.node.empty() ? "the cluster" : each.node;
    const auto remedy = remedy_text(each.remedy, seen.node);
    found.push_back({each.name,
                     summary_of(row),
                     does_harm ? row.weight : AilmentRow::Weight::risk,
                     {.subject = each.subject.empty() ? place : each.subject,
                      .what = mask_text(placed_text(each, seen.node)),
                      .remedy = remedy,
                      .fix = each.remedy},
                     {}});
  }
  return found;
}

std::vector<Ailment> ailments_of(const AilmentRow& row, const Examination& seen) {
  if (row.shows_findings) return ailments_of_findings(row, seen);
  auto proof = row.test ? row.test(seen) : shown_in_lines(row.name, seen);
  if (!proof) return {};
  for (auto& line : proof->shown_by) line = mask_text(line);
  if (seen.runtime.has_bundled_images) fit_to_offline_node(row.name, *proof);
  proof->remedy = fitted_remedy(proof->remedy, seen);
  return {{std::string(row.name), summary_of(row), row.weight, std::move(*proof), {}}};
}

}  // namespace

std::string summary_of(const AilmentRow& row) {
  const auto* cause = row.summary.empty() ? find_cause(row.name) : nullptr;
  return std::string(cause ? cause->what : row.summary);
}

std::optional<Proof> shown_in_lines(std::string_view name, const Examination& seen) {
  const auto* row = find_cause(name);
  const bool of_pods = std::count(std::begin(kOfPods), std::end(kOfPods), name) > 0;
  if (of_pods && seen.troubled().empty()) return std::nullopt;
  const auto cause = row ? recognise(*row, that_counts(seen)) : std::nullopt;
  if (!cause) return std::nullopt;
  return Proof{cause->subject, cause->what, {cause->shown_by}, cause->remedy};
}

std::vector<Ailment> find_ailments(const Examination& seen, std::span<const AilmentRow> rows) {
  std::vector<Ailment> found;
  for (const auto& row : rows)
    for (auto& ailment : ailments_of(row, seen)) {
      for (const auto& before : found)
        if (before.weight == AilmentRow::Weight::cause && explains(before, row.name))
          ailment.follows_from.push_back(before.name);
      if (ailment.root() || ailment.weight == AilmentRow::Weight::cause)
        found.push_back(std::move(ailment));
    }
  return found;
}

}  // namespace kcluster
