#include "cri/containerd_store.h"

#include "base/error.h"
#include "channel/stream.h"
#include "cri/containerd_import.h"

namespace kcluster {
namespace {

namespace calls = store_calls;

constexpr std::chrono::seconds kIdle{60};
constexpr const char *kPinnedLabel = "io.cri-containerd.pinned", *kPinnedFor = "kcluster.dev/pinned-for";

class ContainerdStore : public ImageStore {
 public:
  ContainerdStore(std::string socket, std::stop_token stop)
      : socket_(std::move(socket)), stop_(std::move(stop)), line_(socket_, stop_) {}

  std::optional<Blob> find(const std::string& image) const override {
    const auto found = named_image(line_, image);
    if (!found) return std::nullopt;
    const auto& target = found->target();
    return Blob{target.media_type(), target.digest(), static_cast<std::uint64_t>(target.size())};
  }

  std::optional<std::uint64_t> size(const std::string& digest) const override {
    return blob_size(line_, digest);
  }

  void read(const std::string& digest, const Take& take) const override {
    calls::content::ReadContentRequest asked;
    asked.set_digest(digest);
    Stream<calls::content::ReadContentResponse> stream(line_.line(), calls::content_read, asked,
                                                       kIdle);
    calls::content::ReadContentResponse piece;
    for (std::int64_t done = 0; stream.next(piece);
         done += static_cast<std::int64_t>(piece.data().size())) {
      if (piece.offset() != done)
        throw Error("the container runtime returned an incomplete " + digest, "try again");
      take(piece.data());
    }
    line_.check(stream.finish(), "read " + digest);
  }

  std::unique_ptr<ImageImport> begin(Time until) override {
    return std::make_unique<ContainerdImport>(socket_, stop_, until);
  }

  std::map<std::string, std::string> pins() const override {
    calls::images::ListImagesResponse answer;
    line_.must(calls::image_list, {}, answer, "list images");
    std::map<std::string, std::string> found;
    for (const auto& image : answer.images())
      if (const auto label = image.labels().find(kPinnedFor); label != image.labels().end())
        found[image.name()] = label->second;
    return found;
  }

  /// containerd drops a label whose value is empty.
  void pin(const std::string& image, const std::string& version) override {
    const auto found = named_image(line_, image);
    if (!found) return;
    calls::images::UpdateImageRequest asked;
    *asked.mutable_image() = *found;
    auto& labels = *asked.mutable_image()->mutable_labels();
    labels[kPinnedLabel] = version.empty() ? "" : "pinned";
    labels[kPinnedFor] = version;
    asked.mutable_update_mask()->add_paths("labels");
    calls::images::UpdateImageResponse answer;
    line_.must(calls::image_update, asked, answer, "pin image " + image);
  }

 private:
  std::string socket_;
  std::stop_token stop_;
  ContainerdLine line_;
};

}  // namespace

std::shared_ptr<ImageStore> make_image_store(const std::string& socket, std::stop_token stop) {
  return std::make_shared<ContainerdStore>(socket, std::move(stop));
}

}  // namespace kcluster
