#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/registry_login.h"
#include "machines/transport/operation.h"
#include "machines/transport/protocol.h"
#include "plan/machines/file_sets.h"
#include "workflow/history.h"

/// The operations that the executor and several features use. Remote explains most of them.
namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RegistryLogin, user, password)

}  // namespace kcluster

namespace kcluster::agent {

using Words = std::vector<std::string>;

struct LockRequest {
  std::string who;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(LockRequest, who)

struct RecordRequest {
  HistoryEntry run;
};
void to_json(Json& json, const RecordRequest& request);
void from_json(const Json& json, RecordRequest& request);

struct Identity {
  std::string hostname, default_address;
  std::uint64_t disk_size = 0;  ///< of /var, in bytes; 0: unknown
};
void to_json(Json& json, const Identity& machine);
void from_json(const Json& json, Identity& machine);

struct SignRequest {
  std::string request;
  std::int64_t seconds = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SignRequest, request, seconds)

struct InstallRequest {
  std::string program;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(InstallRequest, program)

inline constexpr Operation<LockRequest, void> lock{"lock"};
inline constexpr Operation<RecordRequest, void> record{"record"};
inline constexpr Operation<Nothing, void> announce_leftovers{"leftovers"};
inline constexpr Operation<Nothing, MachineFacts> facts{"facts"};
inline constexpr Operation<Nothing, Identity> identity{"identity"};
/// In milliseconds since 1970.
inline constexpr Operation<Nothing, std::int64_t> time{"time"};
inline constexpr Operation<InstallRequest, void> install{"install"};
/// As in node/certs/personal_certificate.h.
inline constexpr Operation<SignRequest, std::string> sign_personal{"sign-personal"};
inline constexpr Operation<Nothing, void> check_quorum{"check-quorum"};
inline constexpr Operation<Nothing, void> prepare_reboot{"prepare-reboot"};

// Programs

struct LaunchRequest {
  Words argv;  ///< "kcluster" is the driver's build
  std::string input = {};
  std::string summary = {};   ///< of a step
  std::string packages = {};  ///< for kPackagesVariable
};
void to_json(Json& json, const LaunchRequest& request);
void from_json(const Json& json, LaunchRequest& request);

struct JournalRequest {
  std::string unit;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(JournalRequest, unit)

inline constexpr Operation<LaunchRequest, Ending> run{"run"};
inline constexpr Operation<LaunchRequest, Ending> step{"step"};
inline constexpr Operation<LaunchRequest, void> begin_step{"step-begin"};
inline constexpr Operation<Nothing, bool> is_step_running{"step-running"};
inline constexpr Operation<Nothing, Ending> end_step{"step-end"};
inline constexpr Operation<Nothing, std::optional<Ending>> attach{"attach"};
inline constexpr Operation<JournalRequest, Words> journal{"journal"};

// Files. Their content travels as the bytes that follow a request or a result.

struct PathRequest {
  std::string path;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PathRequest, path)

struct PieceRequest {
  std::string path;
  std::uint64_t offset = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PieceRequest, path, offset)

struct RemoveRequest {
  Words paths;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RemoveRequest, paths)

struct FileSetRequest {
  FileSet set;
};
void to_json(Json& json, const FileSetRequest& request);
void from_json(const Json& json, FileSetRequest& request);

inline constexpr Operation<PieceRequest, void> read_piece{"read"};
inline constexpr Operation<PathRequest, void> read_whole{"read-whole"};
/// An empty piece ends the file, which is only kept if it is complete.
inline constexpr Operation<PieceRequest, void> write_piece{"write"};
inline constexpr Operation<PathRequest, bool> has{"has"};
inline constexpr Operation<PathRequest, Words> list{"list"};
inline constexpr Operation<RemoveRequest, void> remove{"remove"};
inline constexpr Operation<PathRequest, void> make_directory{"make-directory"};
inline constexpr Operation<Nothing, std::string> spool{"spool"};
inline constexpr Operation<FileSetRequest, FileSetPreview> preview_files{"preview-files"};
inline constexpr Operation<FileSetRequest, void> write_files{"write-files"};

// The runtime and the kubelet

struct ImagesRequest {
  Words images;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ImagesRequest, images)

struct MetricsRequest {
  std::string url;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MetricsRequest, url)

struct PullRequest {
  std::string image;
  std::vector<RegistryLogin> logins;  ///< they are tried in turn; none: it is pulled anonymously
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PullRequest, image, logins)

struct PullResult {
  std::string error;                ///< the runtime's; "": the machine has the image now
  bool kubelet_has_logins = false;  ///< of its own, which were not tried
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PullResult, error, kubelet_has_logins)

struct StopPodsRequest {
  std::map<std::string, unsigned> grace_periods;  ///< in seconds, by the pod's UID
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StopPodsRequest, grace_periods)

inline constexpr Operation<PullRequest, PullResult> pull_image{"pull-image"};
/// Stops the kubelet, and then those pods. The API server learns nothing of it.
inline constexpr Operation<StopPodsRequest, void> stop_pods{"stop-pods"};
/// The images that no runtime of the machine has, under any spelling of their names.
inline constexpr Operation<ImagesRequest, Words> missing_images{"missing-images"};
/// By ID: "NAMESPACE/POD/CONTAINER".
using RunningContainers = std::map<std::string, std::string>;
inline constexpr Operation<Nothing, RunningContainers> running_containers{"running-containers"};
/// A number that changes with each start of the kubelet; nullopt while it does not run.
inline constexpr Operation<Nothing, std::optional<std::int64_t>> kubelet_start{"kubelet-start"};
inline constexpr Operation<MetricsRequest, bool> has_kube_proxy_rules{"kube-proxy-rules"};

// Requests that the machine makes

struct ProbeRequest {
  std::vector<TcpTarget> targets;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ProbeRequest, targets)

struct RespondingRequest {
  Words urls;
  std::string ca;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RespondingRequest, urls, ca)

struct ApiRequest {
  std::string method, path, body, type, websocket, accept;
  std::int64_t timeout = 0;  ///< in milliseconds
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ApiRequest, method, path, body, type, websocket, accept, timeout)

struct ApiResponse {
  int status = 0;
  std::string body;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ApiResponse, status, body)

struct ApiBatch {
  std::vector<ApiRequest> requests;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ApiBatch, requests)

/// The bodies of a batch follow as bytes, since an object may have megabytes and a line is limited.
struct BatchResponse {
  int status = 0;
  std::size_t size = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BatchResponse, status, size)

inline constexpr Operation<ProbeRequest, std::vector<TcpTarget>> blocked_targets{"probe"};
inline constexpr Operation<RespondingRequest, Words> responding{"responding"};
inline constexpr Operation<ApiRequest, ApiResponse> api{"api"};
inline constexpr Operation<ApiBatch, std::vector<BatchResponse>> api_batch{"api-batch"};

}  // namespace kcluster::agent
