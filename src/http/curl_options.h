#pragma once
#include <fmt/format.h>

#include <memory>
#include <string>

#include "base/error.h"
#include "http/curl_fault.h"
#include "http/http.h"
#include "http/libcurl.h"

namespace kcluster {

using Easy = std::unique_ptr<CURL, void (*)(CURL*)>;
using Lines = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

/// What every transfer of real_http.cpp tells curl; only these files know curl.h.
namespace curl_options {

template <class Value>
void set(CURL* easy, CURLoption option, Value value) {
  if (const CURLcode code = libcurl().easy_setopt(easy, option, value); code != CURLE_OK)
    throw Error(fmt::format("libcurl refuses option {}: {}", static_cast<int>(option),
                            libcurl().easy_strerror(code)));
}

/// No signals, no protocol but HTTP, our name; proxies and redirects only for the internet.
void set_manners(CURL* easy, Endpoint::Location location);

/// After set_manners(). For the internet, the environment's no_proxy still applies.
void set_proxy(CURL* easy, const Endpoint& endpoint);

/// The endpoint's authorities and our identity; the endpoint must outlive the transfer.
void set_peer(CURL* easy, const Endpoint& endpoint);

/// For an endpoint with an AwsIdentity: the headers that s3/signature.h signs but does not add.
Lines signed_headers(const Endpoint& endpoint, const Request& request);

/// What a transfer's end was; text is curl's error buffer.
TransferFault::Kind kind_of(CURLcode code, const std::string& text);

}  // namespace curl_options
}  // namespace kcluster
