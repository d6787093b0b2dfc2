#include "phases/offline/download_cache.h"

#include <fmt/format.h>

#include <charconv>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/text.h"
#include "bundle/oci.h"
#include "diagnosis/mask.h"
#include "host/await.h"
#include "phases/network/read_manifests.h"

namespace kcluster {
namespace {

constexpr std::size_t kDownloadsAtOnce = 6;
constexpr int kDownloadRounds = 4;

constexpr Seconds kLongestPause = std::chrono::minutes(2);
constexpr int kTooMany = 429, kServerError = 500;

bool is_overloaded(const Response& response) {
  return response.status == kTooMany || response.status >= kServerError;
}

/// 0 if it names none, or a date.
Seconds requested_pause(const Response& response) {
  const auto header = response.headers.find("retry-after");
  unsigned seconds = 0;
  if (header != response.headers.end() && is_overloaded(response))
    std::from_chars(header->second.data(), header->second.data() + header->second.size(), seconds);
  return Seconds(seconds);
}

}  // namespace

void require_download_status(const Response& response, const std::string& server) {
  constexpr int kUnauthorized = 401, kForbidden = 403, kNotFound = 404;
  constexpr std::size_t kLongestMessage = 300;
  const auto status = response.status;
  if (response.ok()) return;
  if (status == kNotFound) throw Error(server + " does not have it");
  auto text = fmt::format("{} responds with HTTP status {}", server, status);
  if (const auto said = string_in(parse_json(response.body), "/errors/0/message"); !said.empty())
    text += " " + Json(mask_text(said).substr(0, kLongestMessage))
                      .dump(-1, ' ', true, Json::error_handler_t::replace);
  if (const auto wait = requested_pause(response); wait > Seconds(0))
    throw Error(text + ", and asks to try again in " + in_words(wait));
  if (is_overloaded(response)) throw Silence(text);
  const bool is_denied = status == kUnauthorized || status == kForbidden;
  throw Error(text + (is_denied ? ", so the name is wrong or it needs another login" : ""));
}

Response send_patiently(const std::function<Response()>& send, const Ports& ports) {
  for (int round = 1;; ++round) {
    auto response = send();
    const auto wait = requested_pause(response);
    if (wait == Seconds(0) || wait > kLongestPause || round == kDownloadRounds) return response;
    tell(ports.tell, {Event::Kind::notice, "bundle", "a server asks to wait " + in_words(wait)});
    pause(ports.clock, wait);
  }
}

std::shared_ptr<Http> download_server(const std::string& origin, const std::string& ca,
                                      const Ports& ports) {
  return ports.http({.url = origin,
                     .authorities = ca.empty() ? user_authorities(ports) : ca,
                     .timeout = std::chrono::hours(24),
                     .largest_body = oci::largest_text,
                     .location = Endpoint::Location::internet,
                     .stall = std::chrono::minutes(1)});
}

DownloadCache::DownloadCache(Path directory, Ports& ports, ArchivePace pace)
    : directory_(std::move(directory)), ports_(ports), pace_(std::move(pace)) {
  if (!ports.files.look(directory_)) ports.files.make_dir(directory_, 0700);
  const auto locked = [this]() -> std::optional<std::string> {
    directory_lock_ = ports_.system.lock(directory_ / "lock");
    if (directory_lock_) return std::nullopt;
    return "another `kcluster bundle create` uses it";
  };
  ports.clock.await(directory_, std::chrono::hours(24), locked);
}

Path DownloadCache::path_of(const Blob& blob) const {
  return directory_ / "sha256" / oci::hex_part(blob.digest);
}

bool DownloadCache::has(const Blob& blob) const {
  const auto stat = ports_.files.look(path_of(blob));
  return stat && stat->size == blob.size;
}

void DownloadCache::try_sources(const DownloadSources& sources,
                                const std::function<void(const DownloadSource&)>& work) const {
  for (int round = 1;; ++round) {
    std::vector<std::string> reasons;
    bool may_recover = false;
    for (const auto& source : sources) {
      const auto result = attempt([&] { work(source); });
      if (result) return;
      reasons.push_back(source.name + ": " + result.why);
      may_recover |= result.silence;
    }
    if (!may_recover || round == kDownloadRounds) throw Error(join(reasons, "; "));
    pause(ports_.clock, Seconds(round - 1));
  }
}

std::string DownloadCache::download_text(const DownloadSources& sources) const {
  std::string text;
  try_sources(sources, [&](const DownloadSource& source) {
    auto response = send_patiently([&] { return source.send({}); }, ports_);
    require_download_status(response);
    if (!parse_json(response.body).is_object()) throw Error("it sends something other than JSON");
    text = std::move(response.body);
  });
  return text;
}

Blob DownloadCache::add(std::string_view bytes, const std::string& media_type) {
  Blob blob{media_type, oci::digest_of(bytes), bytes.size()};
  const std::lock_guard held(lock_);
  ports_.files.write(path_of(blob), bytes, {});
  return blob;
}

void DownloadCache::expect(const Blob& blob) {
  const std::lock_guard held(lock_);
  if (!has(blob) && progress_.emplace(blob.digest, 0).second) total_ += blob.size;
}

void DownloadCache::note_progress(const Blob& blob, std::uint64_t done) {
  const std::lock_guard held(lock_);
  const auto before = progress_.find(blob.digest);
  if (before == progress_.end()) return;
  done_ += done - std::exchange(before->second, done);
  pace_(done_, total_);
}

void DownloadCache::download_from(const DownloadSource& source, const Blob& blob) {
  std::unique_lock held(lock_);
  auto file = ports_.files.resume(path_of(blob), {});
  held.unlock();
  const auto offset = file->size();
  Sha256 sum;
  read_pieces(*file, 0, offset, [&](std::string_view piece) { sum.add(piece); });
  const auto take = [&](std::string_view piece) {
    if (file->size() + piece.size() > blob.size) throw Error("it sends more than it has announced");
    file->append(piece);
    sum.add(piece);
    note_progress(blob, file->size());
  };
  const auto send = [&] { return source.send({.stream = take, .offset = offset}); };
  if (offset < blob.size) require_download_status(send_patiently(send, ports_));
  const bool is_right = hex(sum.finish()) == oci::hex_part(blob.digest);
  if (is_right) file->sync();
  held.lock();
  if (is_right) return file->keep();
  file.reset();
  ports_.files.create(path_of(blob),
                      {});  // which drops the bytes from before, and is dropped itself
  constexpr const char* kMismatch = "what it sends does not have the expected SHA-256";
  if (offset > 0) throw Silence(kMismatch);
  throw Error(kMismatch);
}

void DownloadCache::download(const Blob& blob, const DownloadSources& sources) {
  std::unique_lock held(lock_);
  auto& own = downloading_[blob.digest];
  held.unlock();
  const std::lock_guard downloading(own);
  if (has(blob)) return;
  try_sources(sources, [&](const DownloadSource& source) { download_from(source, blob); });
}

std::vector<Finding> download_each(std::size_t count,
                                   const std::function<std::string(std::size_t)>& name,
                                   const std::function<void(std::size_t)>& job) {
  std::vector<std::string> reasons(count);
  in_parallel(count, kDownloadsAtOnce,
              [&](std::size_t i) { reasons[i] = attempt([&] { job(i); }).why; });
  std::vector<Finding> failures;
  std::set<std::string> failed;
  for (std::size_t i = 0; i < count; ++i)
    if (!reasons[i].empty() && failed.insert(name(i)).second)
      failures.push_back({Finding::Weight::error, name(i), "", reasons[i], ""});
  return failures;
}

}  // namespace kcluster
