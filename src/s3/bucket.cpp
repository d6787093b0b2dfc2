#include "s3/bucket.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <deque>
#include <future>
#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/secret.h"
#include "base/text.h"
#include "base/timed_out.h"
#include "host/pause.h"
#include "host/rfc3339.h"
#include "host/stream.h"
#include "pki/md5.h"
#include "s3/signature.h"
#include "s3/xml.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kPart = 8 << 20;  // bytes; S3 takes 10,000 parts, so 80 GB
constexpr std::size_t kPartsAtOnce = 4, kMostObjects = 1'000'000, kLongestMessage = 300;
constexpr std::uint64_t kLargestListing = 512 << 20;
constexpr int kAttempts = 3, kPartialContent = 206;

/// RFC 3986, as signatures need it.
std::string uri_encoded(std::string_view text, const std::string& kept = {}) {
  return percent_encoded(text, "-._~" + kept);
}

std::string header_of(const Response& response, const char* name) {
  return response.headers.contains(name) ? response.headers.at(name) : "";
}

/// The completion of an upload reports its failure with the status 200.
bool has_failed(const Request& request, const Response& response) {
  return !response.ok() || (request.method == "POST" && parse_xml(response.body).contains("Error"));
}

bool may_pass(const Response& response) {
  constexpr int kStatuses[] = {200, 408, 429, 500, 502, 503, 504};
  return std::ranges::count(kStatuses, response.status) > 0 ||
         string_in(parse_xml(response.body), "/Error/0/Code/0") == "RequestTimeout";
}

/// The store's text goes to a terminal.
std::string store_words(std::string text) {
  std::erase_if(text, [](char c) { return c < ' ' || c > '~'; });
  return text.substr(0, kLongestMessage);
}

std::string remedy_for(const std::string& code, const Response& response, const Json& error,
                       const std::string& credentials) {
  const auto mentions = [&](const char* word) { return code.find(word) != code.npos; };
  auto region = store_words(header_of(response, "x-amz-bucket-region"));
  if (region.empty()) region = store_words(string_in(error, "/Region/0"));
  if (!region.empty() && (mentions("Malformed") || mentions("Redirect") || mentions("Region")))
    return "the bucket is in the region " + region + "; set that with --s3-region or AWS_REGION";
  if (mentions("LocationConstraint"))
    return "the bucket is in another region; set that with --s3-region or AWS_REGION";
  if (mentions("InvalidObjectState"))
    return "the object is archived, as in Glacier; retrieve it first: aws s3api restore-object";
  if (lower(code + string_in(error, "/Message/0")).find("kms") != std::string::npos)
    return "check the bucket's KMS key; the credentials in " + credentials +
           " need kms:GenerateDataKey and kms:Decrypt for it";
  if (mentions("AccessKey") || mentions("Signature") || mentions("Token"))
    return "check the credentials in " + credentials;
  if (mentions("Skewed")) return "set this machine's clock: timedatectl set-ntp true";
  if (mentions("NoSuchBucket")) return "check its name, or create it; kcluster creates no bucket";
  if (mentions("AccessDenied"))
    return "the credentials in " + credentials +
           " need s3:ListBucket, s3:GetObject and s3:PutObject, and for retention s3:DeleteObject";
  if (mentions("Full") || mentions("Quota") || response.status == 507)
    return "free some space in the store, or raise the bucket's quota";
  if (response.status >= 500) return "check the store and its free space, then try again";
  return "check that the endpoint is that of the store's S3 API";
}

/// Stores have no common code for this.
bool names_lock(const std::string& cause) {
  constexpr const char* kWords[] = {"object lock", "objectlocked", "worm protected",
                                    "retentionpolicy"};
  return std::ranges::any_of(kWords,
                             [&](auto word) { return lower(cause).find(word) != cause.npos; });
}

/// AWS wants the bucket in the host name, where its certificate allows that. Most other stores
/// take it in the path.
bool goes_in_host(const std::string& bucket, const S3Access& access) {
  if (access.addressing_style == "path" || bucket.find_first_of("._") != bucket.npos ||
      bucket != lower(bucket))
    return false;
  const auto host = std::string_view(access.endpoint).substr(access.endpoint.rfind('/') + 1);
  const bool is_address =
      host.starts_with('[') || host.find_first_not_of("0123456789.:") == host.npos;
  return host.empty() || (access.addressing_style == "virtual" && !is_address);
}

Endpoint endpoint_of_bucket(const std::string& bucket, const S3Access& access) {
  Endpoint endpoint{access.endpoint, access.ca};
  if (const auto& region = access.identity->region; endpoint.url.empty())
    endpoint.url = fmt::format("https://s3.{}.amazonaws.com{}", region,
                               region.starts_with("cn-") ? ".cn" : "");
  if (goes_in_host(bucket, access)) endpoint.url.insert(endpoint.url.find("://") + 3, bucket + ".");
  endpoint.timeout = std::chrono::hours(1);
  endpoint.stall = access.timeout;
  endpoint.connect_timeout = access.timeout;
  endpoint.largest_body = 2 * kPart;
  endpoint.location = Endpoint::Location::internet;
  endpoint.aws = access.identity;
  return endpoint;
}

/// Runs job(0) to job(count - 1), a few at a time, and hands their results to `take` in order.
void in_order(std::uint64_t count, const std::function<std::string(std::uint64_t)>& job,
              const std::function<void(std::uint64_t, const std::string&)>& take) {
  std::deque<std::future<std::string>> running;
  for (std::uint64_t started = 0, taken = 0; taken < count; ++taken) {
    while (started < count && running.size() < kPartsAtOnce)
      running.push_back(std::async(std::launch::async, job, started++));
    take(taken, running.front().get());
    running.pop_front();
  }
}

std::uint64_t parts_of(std::uint64_t size) { return size / kPart + (size % kPart == 0 ? 0 : 1); }

}  // namespace

Bucket::Bucket(const S3Access& access, std::string name, const Dial& dial, const Clock& clock,
               std::stop_token stop)
    : name_(std::move(name)),
      root_(goes_in_host(name_, access) ? "" : "/" + name_),
      credentials_(access.source),
      endpoint_(endpoint_of_bucket(name_, access)),
      http_(dial(endpoint_)),
      clock_(clock),
      stop_(std::move(stop)) {}

std::string Bucket::path_of(const std::string& key) const {
  return root_ + "/" + uri_encoded(key, "/");
}

void Bucket::refuse(const std::string& doing, const Response& response) const {
  const auto document = parse_xml(response.body);
  const auto& error = value_in(document, "/Error/0");
  const auto code = store_words(string_in(error, "/Code/0"));
  const auto cause = code.empty() ? fmt::format("the store responds with HTTP {}", response.status)
                                  : code + ": " + store_words(string_in(error, "/Message/0"));
  const auto what = fmt::format("cannot {}: {}", doing, cause);
  if (names_lock(cause))
    throw ObjectLocked(what, "check the bucket's Object Lock or retention policy");
  const auto remedy = remedy_for(code, response, error, credentials_);
  if (code == "AccessDenied") throw StoreDenied(what, remedy);
  throw StoreError(what, remedy);
}

Response Bucket::call(const std::string& doing, Request request) const {
  request.content_type = "application/octet-stream";
  request.secrecy = Secrecy::secret;
  auto headers = request.headers;
  if (const auto sum = request.method == "PUT" ? md5(request.body) : std::nullopt)
    headers.push_back("Content-MD5: " + base64(*sum));  // a bucket with Object Lock demands it
  for (int number = 1;; ++number) {
    request.headers = headers;
    sign_s3_request(request, endpoint_, clock_.now());
    auto response = attempt_in_time([&] { return http_->send(request); });
    if (response && !has_failed(request, *response)) return *std::move(response.value);
    const bool again = number < kAttempts && (response ? may_pass(*response) : response.silence);
    if (!again && response) refuse(doing, *response);
    if (!again)
      throw StoreError(
          fmt::format("cannot {}: {}", doing, response.why),
          response.late ? "check the store and the network; if it is only slow, raise --s3-timeout"
          : response.silence
              ? "check the endpoint, and that the store is running"
              : "check the endpoint; a private CA goes into --s3-ca-file or AWS_CA_BUNDLE");
    if (!pause_for(Seconds(number), stop_)) throw Interrupted();
  }
}

std::vector<S3Object> Bucket::list(const std::string& prefix) const {
  const auto doing = "list " + url_of(prefix);
  std::vector<S3Object> objects;
  std::set<std::string> tokens;
  std::uint64_t bytes = 0;
  for (std::string token; tokens.insert(token).second;) {
    if (objects.size() >= kMostObjects || bytes > kLargestListing)
      throw StoreError(fmt::format("cannot {}: it has more than {} objects, or a listing of {} MiB",
                                   doing, kMostObjects, kLargestListing >> 20),
                       "use a prefix that holds only backups");
    const auto after = token.empty() ? "" : "continuation-token=" + uri_encoded(token) + "&";
    const auto response =
        call(doing, {"GET", fmt::format("{}/?{}delimiter=%2F&list-type=2&prefix={}", root_, after,
                                        uri_encoded(prefix))});
    bytes += response.body.size();
    const auto document = parse_xml(response.body);
    const auto& page = value_in(document, "/ListBucketResult/0");
    if (page.is_null()) refuse(doing, response);
    for (const auto& each : list_in(page, "/Contents")) {
      S3Object object{string_in(each, "/Key/0")};
      object.modified = parse_time(string_in(each, "/LastModified/0"));
      const auto size = string_in(each, "/Size/0");
      std::from_chars(size.data(), size.data() + size.size(), object.size);
      if (object.key.starts_with(prefix)) objects.push_back(std::move(object));
    }
    if (string_in(page, "/IsTruncated/0") != "true") return objects;
    token = string_in(page, "/NextContinuationToken/0");
  }
  throw StoreError("cannot " + doing + ": the listing does not end",
                   "use a prefix that holds only backups, in a store that has ListObjectsV2");
}

void Bucket::download(const S3Object& object, const std::function<void(std::string_view)>& take,
                      const Progress& progress) const {
  const auto fetch = [&](std::uint64_t part) {
    const auto first = part * kPart, size = std::min(kPart, object.size - first);
    Request request{"GET", path_of(object.key)};
    request.headers = {fmt::format("Range: bytes={}-{}", first, first + size - 1)};
    auto response = call("download " + url_of(object.key), std::move(request));
    if (response.body.size() != size || (response.status != kPartialContent && size != object.size))
      throw StoreError(fmt::format("cannot download {}: the store sent {} bytes instead of {}",
                                   url_of(object.key), response.body.size(), size),
                       "check the store, and any proxy before it");
    return std::move(response.body);
  };
  in_order(parts_of(object.size), fetch, [&](std::uint64_t part, const std::string& bytes) {
    take(bytes);
    if (progress) progress(part * kPart + bytes.size(), object.size);
  });
}

/// Returns the document that completes the upload.
std::string Bucket::upload_parts(const std::string& key, const std::string& id,
                                 const FileBytes& file, const Progress& progress) {
  const auto send = [&](std::uint64_t part) {
    Request request{"PUT", fmt::format("{}?partNumber={}&uploadId={}", path_of(key), part + 1, id)};
    request.body.resize(std::min(kPart, file.size() - part * kPart));
    file.read(part * kPart, request.body);
    auto tag = header_of(call("upload " + url_of(key), std::move(request)), "etag");
    std::erase_if(tag, [](char c) { return c == '<' || c == '&'; });
    return tag;
  };
  std::string parts;
  in_order(parts_of(file.size()), send, [&](std::uint64_t part, const std::string& tag) {
    parts += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", part + 1, tag);
    if (progress) progress(std::min((part + 1) * kPart, file.size()), file.size());
  });
  return "<CompleteMultipartUpload>" + parts + "</CompleteMultipartUpload>";
}

void Bucket::upload(const std::string& key, const FileBytes& file, const Progress& progress) {
  const auto doing = "upload " + url_of(key);
  const auto begun = call(doing, {"POST", path_of(key) + "?uploads="});
  const auto id =
      uri_encoded(string_in(parse_xml(begun.body), "/InitiateMultipartUploadResult/0/UploadId/0"));
  if (id.empty()) refuse(doing, begun);
  const auto upload = path_of(key) + "?uploadId=" + id;
  try {
    call(doing, {"POST", upload, upload_parts(key, id, file, progress)});
  } catch (const StoreError&) {
    attempt([&] { return call(doing, {"DELETE", upload}); });
    throw;
  }
}

void Bucket::put(const std::string& key, std::string text) {
  call("write " + url_of(key), {"PUT", path_of(key), std::move(text)});
}

void Bucket::remove(const std::string& key) {
  call("delete " + url_of(key), {"DELETE", path_of(key)});
}

/// One page is enough: the next backup goes on.
void Bucket::abort_uploads(const std::string& prefix,
                           const std::function<bool(const std::string& key)>& abandoned) {
  const auto doing = "abort interrupted uploads to " + url_of(prefix);
  const auto page =
      parse_xml(call(doing, {"GET", root_ + "/?prefix=" + uri_encoded(prefix) + "&uploads="}).body);
  for (const auto& each : list_in(page, "/ListMultipartUploadsResult/0/Upload"))
    if (const auto key = string_in(each, "/Key/0"); key.starts_with(prefix) && abandoned(key))
      call(doing,
           {"DELETE", path_of(key) + "?uploadId=" + uri_encoded(string_in(each, "/UploadId/0"))});
}

}  // namespace kcluster
