#include "machines/executor/image_puller.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <regex>

#include "base/attempt.h"
#include "base/parallel.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr std::size_t kPullsAtOnce = 16;

/// A registry that cannot be reached has not said that the image is gone. Docker Hub answers for a
/// deleted repository as it does for a private one.
bool is_refusal(const agent::PullResult& result) {
  static const std::regex absent("not found|(manifest|name) unknown", std::regex::icase);
  static const std::regex denied("denied|unauthorized", std::regex::icase);
  return std::regex_search(result.error, absent) ||
         (!result.kubelet_has_logins && std::regex_search(result.error, denied));
}

}  // namespace

std::vector<ImagePull> ImagePuller::due_pulls(const std::string& name,
                                              const std::vector<std::string>& drained) {
  std::set<std::string> reached;
  for (const auto& machine : members_.survey.machines)
    if (machine.is_member() && !members_.fleet.failure(machine.spec.name))
      reached.insert(machine.spec.name);
  auto pulls = pulls_for_drain(name, drained, reached, Client(members_.control_plane(name).api()));
  std::map<std::string, agent::Words> lacking;
  for (const auto& pull : pulls) lacking[pull.node].push_back(pull.image);
  for (auto& [node, images] : lacking)
    images = members_.fleet.at(node).call(agent::missing_images, {images});
  std::erase_if(pulls, [&](const ImagePull& pull) {
    const bool is_needed =
        pull.is_always_pulled || std::ranges::count(lacking.at(pull.node), pull.image) > 0;
    return !is_needed || !tried_.emplace(pull.node, pull.image).second;
  });
  return pulls;
}

std::string ImagePuller::refusal_of(const ImagePull& pull) {
  const auto result = attempt([&] {
    agent::PullRequest request{pull.image, {}};
    for (const auto& name : pull.secrets) {
      const auto secret = members_.api().get(
          fmt::format("/api/v1/namespaces/{}/secrets/{}", pull.space, percent_encoded(name, "-.")));
      std::ranges::move(logins_for(pull.image, secret.value_or(Json())),
                        std::back_inserter(request.logins));
    }
    return members_.fleet.at(pull.node).call(agent::pull_image, request);
  });
  if (result && result->error.empty()) return {};
  auto text = fmt::format("{} needs {}, which {} cannot pull: {}", pull.workload, pull.image,
                          pull.node, result ? result->error : result.why);
  if (result && is_refusal(*result) && !is_forced_) return text;
  members_.fleet.warn(pull.node, text);
  return {};
}

void ImagePuller::pull_all(const std::vector<ImagePull>& pulls) {
  std::vector<std::string> refusals(pulls.size());
  in_parallel(pulls.size(), kPullsAtOnce,
              [&](std::size_t at) { refusals[at] = refusal_of(pulls[at]); });
  std::set<std::string> named;
  std::vector<std::string> shown;
  for (std::size_t at = 0; at < pulls.size(); ++at)
    if (!refusals[at].empty() && named.insert(pulls[at].image).second)
      shown.push_back(refusals[at]);
  if (!shown.empty())
    throw Error("its pods could not start again, so none was evicted: " + join(shown, "; "),
                "give that workload an image that exists, or a login that works; --force drains "
                "the node anyway");
}

bool ImagePuller::prepare(const std::vector<std::string>& drained) {
  auto& fleet = members_.fleet;
  if (members_.file.is_offline()) return true;  // the plan has compared them with the bundle
  return std::ranges::all_of(drained, [&](const std::string& name) {
    // The drain needs the API too, and a machine that is lost now fails in its own turn.
    const auto pulls = attempt([&] { return due_pulls(name, drained); });
    return !pulls || pulls->empty() ||
           fleet.perform(name, "pull the images of its pods where they may start",
                         [&] { pull_all(*pulls); });
  });
}

}  // namespace kcluster
