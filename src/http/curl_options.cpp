#include "http/curl_options.h"

#include <sys/mman.h>
#include <unistd.h>

#include <map>
#include <mutex>
#include <system_error>

namespace kcluster::curl_options {
namespace {

// curl reads the blob during the transfer only; the endpoint outlives it
void set_blob(CURL* easy, CURLoption option, const std::string& bytes) {
  curl_blob blob{const_cast<char*>(bytes.data()), bytes.size(), CURL_BLOB_NOCOPY};
  set(easy, option, &blob);
}

/// RHEL 9's libcurl takes CAs only from a file. A process meets few, so each stays open in memory.
std::string as_file(const std::string& certificates) {
  static std::mutex mutex;
  static std::map<std::string, int> files;
  const std::lock_guard held(mutex);
  if (!files.contains(certificates)) {
    const int file = ::memfd_create("ca.crt", MFD_CLOEXEC);
    if (file < 0 || ::write(file, certificates.data(), certificates.size()) != std::ssize(certificates))
      throw Error("cannot pass the CA certificates to libcurl: " +
                  std::generic_category().message(errno));
    files.emplace(certificates, file);
  }
  return fmt::format("/proc/self/fd/{}", files.at(certificates));
}

// a peer that goes away in the handshake leaves a system error or an early end, one that speaks no
// TLS or an older one an error of OpenSSL's
bool cut_off(const std::string& text) {
  return text.find("error:") == std::string::npos ||
         text.find("unexpected eof") != std::string::npos;
}

void set_identity(CURL* easy, const Endpoint& endpoint) {
  if (!endpoint.client_certificate.empty() && endpoint.client_key) {
    set_blob(easy, CURLOPT_SSLCERT_BLOB, endpoint.client_certificate);
    set_blob(easy, CURLOPT_SSLKEY_BLOB, endpoint.client_key->reveal());
  }
  if (endpoint.token) {
    set(easy, CURLOPT_HTTPAUTH, static_cast<long>(CURLAUTH_BEARER));
    set(easy, CURLOPT_XOAUTH2_BEARER, endpoint.token->reveal().c_str());
  }
  if (endpoint.aws) set(easy, CURLOPT_FOLLOWLOCATION, 0L);  // a signature is for one host
}

}  // namespace

void set_manners(CURL* easy, Endpoint::Location location) {
  constexpr long kRedirects = 10, kKeepaliveSeconds = 10;
  set(easy, CURLOPT_PROTOCOLS, static_cast<long>(CURLPROTO_HTTP | CURLPROTO_HTTPS));
  set(easy, CURLOPT_NOSIGNAL, 1L);
  if (location == Endpoint::Location::internet) {
    set(easy, CURLOPT_FOLLOWLOCATION, 1L);
    set(easy, CURLOPT_MAXREDIRS, kRedirects);
    set(easy, CURLOPT_REDIR_PROTOCOLS, static_cast<long>(CURLPROTO_HTTPS));
  } else {
    set(easy, CURLOPT_PROXY, "");
    set(easy, CURLOPT_NOPROXY, "*");
  }
  set(easy, CURLOPT_USERAGENT, "kcluster/" KCLUSTER_VERSION);
  set(easy, CURLOPT_TCP_KEEPALIVE, 1L);
  // Only a probe tells a quiet watch that its server is gone, or that the virtual IP has moved.
  set(easy, CURLOPT_TCP_KEEPIDLE, kKeepaliveSeconds);
  set(easy, CURLOPT_TCP_KEEPINTVL, kKeepaliveSeconds);
}

void set_proxy(CURL* easy, const Endpoint& endpoint) {
  set(easy, CURLOPT_PROXY, endpoint.proxy->reveal().c_str());
  if (endpoint.location == Endpoint::Location::cluster) set(easy, CURLOPT_NOPROXY, "");
}

void set_peer(CURL* easy, const Endpoint& endpoint) {
  const bool verify = endpoint.verify == Endpoint::Verify::yes;
  set(easy, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  set(easy, CURLOPT_SSL_VERIFYPEER, verify ? 1L : 0L);
  set(easy, CURLOPT_SSL_VERIFYHOST, verify ? 2L : 0L);
  set_identity(easy, endpoint);
  if (endpoint.authorities.empty()) return;
  // without this the distribution's folder of public authorities would be trusted as well
  set(easy, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  if (libcurl().version_info(CURLVERSION_NOW)->version_num >= CURL_VERSION_BITS(7, 77, 0))
    return set_blob(easy, CURLOPT_CAINFO_BLOB, endpoint.authorities);
  set(easy, CURLOPT_CAINFO, as_file(endpoint.authorities).c_str());
}

Lines signed_headers(const Endpoint& endpoint, const Request& request) {
  Lines lines(libcurl().slist_append(nullptr, ("Content-Type: " + request.content_type).c_str()),
              libcurl().slist_free_all);
  const auto& token = endpoint.aws->session_token;
  if (!token.empty())
    libcurl().slist_append(lines.get(),
                           Secret("X-Amz-Security-Token: " + token.reveal()).reveal().c_str());
  return lines;
}

TransferFault::Kind kind_of(CURLcode code, const std::string& text) {
  using Kind = TransferFault::Kind;
  if (is_alert(text)) return Kind::our_credentials;
  switch (code) {
    case CURLE_ABORTED_BY_CALLBACK:
      return Kind::stopped;
    case CURLE_PEER_FAILED_VERIFICATION:
      return Kind::certificate;
    case CURLE_SSL_CERTPROBLEM:
      return Kind::our_credentials;
    case CURLE_OPERATION_TIMEDOUT:
      return Kind::late;
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_GOT_NOTHING:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_PARTIAL_FILE:
      return Kind::silence;
    case CURLE_SSL_CONNECT_ERROR:
      return cut_off(text) ? Kind::silence : Kind::tls;
    default:
      return Kind::other;
  }
}

}  // namespace kcluster::curl_options
