#include "http/real_http.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <mutex>
#include <optional>
#include <vector>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "http/curl_fault.h"
#include "http/curl_options.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using curl_options::set;

/// The resolver alone waits 5 s for each name server that is down.
std::chrono::milliseconds connect_timeout_of(const Endpoint& endpoint) {
  constexpr std::chrono::seconds kInCluster{5}, kOutside{30};
  const bool outside = endpoint.location == Endpoint::Location::internet || endpoint.proxy;
  return std::min(endpoint.timeout,
                  endpoint.connect_timeout.value_or(outside ? kOutside : kInCluster));
}

// one transfer: what curl's callbacks see
struct Transfer {
  Response response;
  std::stop_token stop;
  std::size_t largest = 0;
  bool too_large = false;
  std::array<char, CURL_ERROR_SIZE> text{};
  std::function<void(std::string_view)> stream;
  bool streaming = false;     ///< the response is one for `stream`
  std::exception_ptr thrown;  ///< by `stream`; it must not pass through libcurl
  std::uint64_t offset = 0, to_skip = 0;

  bool pass_on(std::string_view piece) {
    const auto skipped = std::min<std::uint64_t>(to_skip, piece.size());
    to_skip -= skipped;
    piece.remove_prefix(skipped);
    try {
      stream(piece);
      return true;
    } catch (...) {
      thrown = std::current_exception();
      return false;
    }
  }
};

/// A body that grows by doubling leaves several times its size in the heap of each thread.
void reserve_body(Transfer& transfer) {
  auto& response = transfer.response;
  const auto header = response.headers.find("content-length");
  if (header == response.headers.end()) return;
  std::size_t length = 0;
  std::from_chars(header->second.data(), header->second.data() + header->second.size(), length);
  response.body.reserve(std::min(length, transfer.largest));
}

std::size_t on_body(char* data, std::size_t, std::size_t size, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  if (transfer.streaming) return transfer.pass_on({data, size}) ? size : 0;
  transfer.too_large = transfer.response.body.size() + size > transfer.largest;
  if (transfer.too_large) return 0;
  if (transfer.response.body.empty()) reserve_body(transfer);
  transfer.response.body.append(data, size);
  return size;
}

std::size_t on_header(char* data, std::size_t, std::size_t size, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  auto& headers = transfer.response.headers;
  const std::string_view line(data, size);
  if (line.starts_with("HTTP/")) {
    headers.clear();  // an interim answer came before
    const bool is_whole = line.find(" 200") == line.find(' ');
    const bool is_rest = transfer.offset > 0 && line.find(" 206") == line.find(' ');
    transfer.streaming = transfer.stream && (is_whole || is_rest);
    transfer.to_skip = is_whole ? transfer.offset : 0;
  }
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) return size;
  auto& value = headers[lower(trim(line.substr(0, colon)))];
  value += (value.empty() ? "" : ", ") + std::string(trim(line.substr(colon + 1)));
  return size;
}

int on_progress(void* user, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  auto& transfer = *static_cast<Transfer*>(user);
  if (transfer.stop.stop_requested() || transfer.thrown) return 1;
  return transfer.streaming && !transfer.pass_on({}) ? 1 : 0;
}

std::string served_certificates(CURL* easy) {
  constexpr std::string_view kField = "Cert:";
  curl_certinfo* chain = nullptr;
  libcurl().easy_getinfo(easy, CURLINFO_CERTINFO, &chain);
  std::string pem;
  for (int at = 0; chain != nullptr && at < chain->num_of_certs; ++at)
    for (const auto* field = chain->certinfo[at]; field != nullptr; field = field->next)
      if (const std::string_view text = field->data; text.starts_with(kField))
        pem += text.substr(kField.size());
  return pem;
}

class CurlHttp : public Http {
 public:
  CurlHttp(const Endpoint& endpoint, std::stop_token stop)
      : endpoint_(endpoint), stop_(std::move(stop)) {}

  Response get(const std::string& path) const override {
    Request request;
    request.path = path;
    return perform(request);
  }
  Response send(const Request& request) override { return perform(request); }

 private:
  Response perform(const Request& request) const {
    if (stop_.stop_requested()) throw Interrupted();
    Transfer transfer;
    transfer.stop = stop_;
    transfer.largest = endpoint_.largest_body;
    transfer.stream = request.stream;
    transfer.offset = request.offset;
    Easy easy = take();
    const Lines lines =
        endpoint_.aws ? curl_options::signed_headers(endpoint_, request) : header_lines(request);
    for (const auto& line : request.headers) libcurl().slist_append(lines.get(), line.c_str());
    configure(easy.get(), transfer);
    set(easy.get(), CURLOPT_HTTPHEADER, lines.get());
    set_request(easy.get(), request);
    const CURLcode code = libcurl().easy_perform(easy.get());
    if (transfer.thrown) std::rethrow_exception(transfer.thrown);
    if (code != CURLE_OK) fail(easy.get(), code, transfer);
    if (endpoint_.only_handshake) return {200, served_certificates(easy.get()), {}};
    long status = 0;
    libcurl().easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
    transfer.response.status = static_cast<int>(status);
    // A login answers a challenge, and must not go where a third party wants it.
    if (const auto url = url_at_other_origin(easy.get())) {
      transfer.response.headers.erase("www-authenticate");
      transfer.response.moved_to = *url;
    }
    give_back(std::move(easy));
    return std::move(transfer.response);
  }

  std::optional<std::string> url_at_other_origin(CURL* easy) const {
    long redirects = 0;
    libcurl().easy_getinfo(easy, CURLINFO_REDIRECT_COUNT, &redirects);
    const char* url = nullptr;
    libcurl().easy_getinfo(easy, CURLINFO_EFFECTIVE_URL, &url);
    const std::string last = url == nullptr ? "" : url;
    if (redirects == 0 || lower(last).starts_with(lower(host_url()) + "/")) return std::nullopt;
    return last;
  }

  static Lines header_lines(const Request& request) {
    const auto accept =
        "Accept: " + (request.accept.empty() ? "application/json, */*" : request.accept);
    Lines lines(libcurl().slist_append(nullptr, accept.c_str()), libcurl().slist_free_all);
    const std::string type = "Content-Type: " + request.content_type;
    libcurl().slist_append(lines.get(), request.body.empty() ? "Content-Type:" : type.c_str());
    libcurl().slist_append(lines.get(), "Expect:");  // no second round trip before large bodies
    if (request.offset > 0)
      libcurl().slist_append(lines.get(), fmt::format("Range: bytes={}-", request.offset).c_str());
    if (request.websocket.empty()) return lines;
    // libcurl has a WebSocket API only from 7.86 on. The key is no secret, and we send no frame.
    for (const auto* line :
         {"Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13",
          "Sec-WebSocket-Key: a2NsdXN0ZXIgY2hlY2sgMQ=="})
      libcurl().slist_append(lines.get(), line);
    libcurl().slist_append(lines.get(), ("Sec-WebSocket-Protocol: " + request.websocket).c_str());
    return lines;
  }

  void set_request(CURL* easy, const Request& request) const {
    set(easy, CURLOPT_URL, (host_url() + request.path).c_str());
    if (!request.body.empty() || request.method == "POST") {
      set(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
      set(easy, CURLOPT_POSTFIELDS, request.body.c_str());
    }
    if (request.method != "GET" || !request.body.empty())
      set(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  }

  void configure(CURL* easy, Transfer& transfer) const {
    libcurl().easy_reset(easy);  // keeps its connections
    curl_options::set_manners(easy, endpoint_.location);
    if (endpoint_.proxy) curl_options::set_proxy(easy, endpoint_);
    set(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(endpoint_.timeout.count()));
    set(easy, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(connect_timeout_of(endpoint_).count()));
    set(easy, CURLOPT_LOW_SPEED_LIMIT, 1L);
    set(easy, CURLOPT_LOW_SPEED_TIME, static_cast<long>(endpoint_.stall.count()));
    set_callbacks(easy, transfer);
    curl_options::set_peer(easy, endpoint_);
    if (connect_to_) set(easy, CURLOPT_CONNECT_TO, connect_to_.get());
    if (!endpoint_.only_handshake) return;
    set(easy, CURLOPT_CONNECT_ONLY, 1L);
    set(easy, CURLOPT_CERTINFO, 1L);
  }

  static void set_callbacks(CURL* easy, Transfer& transfer) {
    set(easy, CURLOPT_ERRORBUFFER, transfer.text.data());
    set(easy, CURLOPT_WRITEFUNCTION, on_body);
    set(easy, CURLOPT_WRITEDATA, &transfer);
    set(easy, CURLOPT_HEADERFUNCTION, on_header);
    set(easy, CURLOPT_HEADERDATA, &transfer);
    set(easy, CURLOPT_XFERINFOFUNCTION, on_progress);
    set(easy, CURLOPT_XFERINFODATA, &transfer);
    set(easy, CURLOPT_NOPROGRESS, 0L);
  }

  [[noreturn]] void fail(CURL* easy, CURLcode code, const Transfer& transfer) const {
    TransferFault fault;
    fault.kind = transfer.too_large ? TransferFault::Kind::too_large
                                    : curl_options::kind_of(code, transfer.text.data());
    fault.url = endpoint_.url;
    fault.largest_body = endpoint_.largest_body;
    fault.text = transfer.text[0] ? transfer.text.data() : libcurl().easy_strerror(code);
    libcurl().easy_getinfo(easy, CURLINFO_SSL_VERIFYRESULT, &fault.verification);
    // A reused connection has no connect time, but its request has begun.
    curl_off_t connected_after = 0, began_after = 0;
    libcurl().easy_getinfo(easy, CURLINFO_CONNECT_TIME_T, &connected_after);
    libcurl().easy_getinfo(easy, CURLINFO_PRETRANSFER_TIME_T, &began_after);
    fault.was_connected = connected_after > 0 || began_after > 0;
    throw_fault(fault);
  }

  // with a server name the URL carries it (for SNI and the check) and the connection goes elsewhere
  std::string host_url() const {
    if (endpoint_.server_name.empty()) return endpoint_.url;
    const auto port = split_host_port(url_endpoint(endpoint_.url)).port;
    return endpoint_.url.substr(0, endpoint_.url.find("://") + 3) +
           HostPort{endpoint_.server_name, port}.text();
  }

  Lines connect_to() const {
    if (endpoint_.server_name.empty()) return {nullptr, libcurl().slist_free_all};
    const auto address = endpoint_.url.substr(endpoint_.url.find("://") + 3);
    return {libcurl().slist_append(nullptr, ("::" + address).c_str()), libcurl().slist_free_all};
  }

  Easy take() const {
    const std::scoped_lock hold(lock_);
    if (idle_.empty()) {
      Easy fresh(libcurl().easy_init(), libcurl().easy_cleanup);
      if (!fresh) throw Error("libcurl has no memory left");
      return fresh;
    }
    Easy easy = std::move(idle_.back());
    idle_.pop_back();
    return easy;
  }

  void give_back(Easy easy) const {
    const std::scoped_lock hold(lock_);
    idle_.push_back(std::move(easy));
  }

  Endpoint endpoint_;
  std::stop_token stop_;
  Lines connect_to_ = connect_to();
  mutable std::mutex lock_;
  mutable std::vector<Easy> idle_;  // each with its living connection
};

}  // namespace

std::shared_ptr<Http> make_http(const Endpoint& endpoint, std::stop_token stop) {
  return std::make_shared<CurlHttp>(endpoint, std::move(stop));
}

bool has_libcurl() {
  return attempt([] { return &libcurl(); }).value.has_value();
}

}  // namespace kcluster
