#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "base/attempt.h"
#include "cri/runtime_facts.h"
#include "host/await.h"
#include "node/preflight.h"
#include "preflight/words.h"

namespace kcluster {
namespace {

using Steady = std::chrono::steady_clock;
using std::chrono::seconds;

constexpr unsigned kTries = 5;  // as kubeadm's PullImageRetry
constexpr Millis kPause{500};
constexpr Millis kRest{100};  // between looks at those that run side by side
constexpr seconds kWord{5};   // a pull that takes long is told of that often

Findings failed(const std::string& image, const std::string& why) {
  auto failure =
      error("ImagePull", image + " cannot be pulled: " + why,
            "check the image name and the connection to the registry: `crictl pull " + image + "`");
  failure.about = image;
  return {failure};
}

Findings pull_one(const std::string& image, Cri& cri, const Clock& clock) {
  std::string why;
  for (unsigned tried = 1; tried <= kTries; ++tried) {
    const auto pulled = attempt([&] { cri.pull(image); });
    if (pulled) return {};
    why = pulled.why;
    if (tried < kTries) pause(clock, kPause * tried);
  }
  return failed(image, why);
}

std::vector<std::string> due(const PullPlan& plan, const Cri& cri) {
  if (plan.policy == PullPlan::Policy::never) return {};
  if (plan.policy == PullPlan::Policy::always) return plan.images;
  std::vector<std::string> out;
  for (const auto& image : plan.images)
    if (!cri.has_image(image)) out.push_back(image);
  return out;
}

seconds since(Steady::time_point then) {
  return std::chrono::duration_cast<seconds>(Steady::now() - then);
}

/// ", 62 MB in 12 s"; runtimes do not always know an image's size.
std::string effort(const std::string& image, const Cri& cri, seconds took) {
  const auto size = attempt([&] { return image_size_of(cri, image); }).value.value_or(0);
  const auto bytes = size ? fmt::format("{:.1f} MB", double(size) / 1e6) : "";
  return fmt::format(", {}{}{} s", bytes, bytes.empty() ? "" : " in ", took.count());
}

/// One image's pull in its own thread, told of in the thread that owns it.
struct Pull {
  std::size_t place = 0;  ///< among the images
  Steady::time_point began = Steady::now();
  std::future<Findings> result;
  seconds told{0};
};

class Pulls {
 public:
  Pulls(std::vector<std::string> images, Cri& cri, const Clock& clock, const Tell& sink)
      : images_(std::move(images)), cri_(cri), clock_(clock), tell_(sink) {}

  /// The faults in the images' order.
  Findings run(std::size_t at_once) {
    faults_.resize(images_.size());
    for (std::size_t next = 0; done_ < images_.size();) {
      while (next < images_.size() && running_.size() < at_once) begin(next++);
      running_.front().result.wait_for(kRest);
      std::erase_if(running_, [this](Pull& pull) { return ended(pull); });
    }
    Findings all;
    for (const auto& each : faults_) all.insert(all.end(), each.begin(), each.end());
    return all;
  }

 private:
  void amount(const std::string& what) const {
    tell(tell_, {Event::Kind::amount, "images", what, done_, images_.size()});
  }

  void begin(std::size_t place) {
    const auto& image = images_[place];
    amount("pulling " + image);
    Pull pull;
    pull.place = place;
    pull.result =
        std::async(std::launch::async, [this, &image] { return pull_one(image, cri_, clock_); });
    running_.push_back(std::move(pull));
  }

  bool ended(Pull& pull) {
    const auto& image = images_[pull.place];
    const auto took = since(pull.began);
    if (pull.result.wait_for(seconds(0)) != std::future_status::ready) {
      if (took - pull.told < kWord) return false;
      pull.told = took;
      tell(tell_, {Event::Kind::waiting, image, fmt::format("{} s", took.count())});
      return false;
    }
    auto& faults = faults_[pull.place] = pull.result.get();
    ++done_;
    if (!faults.empty()) return true;
    amount("pulled " + image + effort(image, cri_, took));
    tell(tell_, {Event::Kind::did, image, "pulled"});
    return true;
  }

  const std::vector<std::string> images_;
  Cri& cri_;
  const Clock& clock_;
  const Tell& tell_;
  std::size_t done_ = 0;
  std::vector<Findings> faults_;
  std::vector<Pull> running_;  // last: their threads use the others
};

}  // namespace

std::vector<Finding> try_pulls(const PullPlan& plan, Cri& cri, const Clock& clock,
                               const Tell& sink) {
  const auto images = due(plan, cri);
  const bool serial = plan.order == PullPlan::Order::serial;
  return Pulls(images, cri, clock, sink).run(serial ? 1 : images.size());
}

}  // namespace kcluster
