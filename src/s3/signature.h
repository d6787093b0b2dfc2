#pragma once
#include "host/clock.h"
#include "http/http.h"

namespace kcluster {

/// Adds the headers of AWS Signature Version 4 for the endpoint's identity. The request's path and
/// query must be encoded by RFC 3986.
///
/// libcurl has a signer too, but 7.81 leaves headers unsigned, and 8.14 to 8.18 sign %2B as %20.
void sign_s3_request(Request& request, const Endpoint& endpoint, Time now);

}  // namespace kcluster
