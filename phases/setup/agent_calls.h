#pragma once
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/secret.h"
#include "machines/transport/agent_calls.h"
#include "phases/images/receive.h"

/// What the set-up asks of a machine's agent.
namespace kcluster::agent {

/// A request to a registry or a proxy.
struct FetchRequest {
  std::string url, path;
  std::string ca = {}, accept = {};
  std::vector<std::string> headers = {};
  std::shared_ptr<const Secret> proxy = {};
};
void to_json(Json& json, const FetchRequest& request);
void from_json(const Json& json, FetchRequest& request);

struct Fetched {
  int status = 0;
  std::string body = {}, challenge = {};
  std::optional<std::string> failure = {};  ///< why there is no response
  bool unreachable = false;                 ///< the failure is a Silence
};
void to_json(Json& json, const Fetched& fetched);
void from_json(const Json& json, Fetched& fetched);

inline constexpr Operation<FetchRequest, Fetched> fetch{"fetch"};
/// Fails if the kernel lacks one of the set's modules or sysctls.
inline constexpr Operation<FileSetRequest, void> check_kernel{"check-kernel"};

inline constexpr Operation<ImageQuery, ImageReport> lacking_images{"lacking-images"};
inline constexpr Operation<UploadedImage, void> receive_image{"receive-image"};
inline constexpr Operation<PinRequest, void> pin_images{"pin-images"};

}  // namespace kcluster::agent
