#include "http/curl_fault.h"

#include <fmt/format.h>

#include "base/timed_out.h"
#include "base/text.h"
#include "http/tls_errors.h"
#include "http/transfer_errors.h"

namespace kcluster {
namespace {

struct Verification {
  long code;  // x509_vfy.h
  const char* remedy;
};

constexpr Verification kVerifications[] = {
    {9, "the certificate is not valid yet: set the clocks of both hosts"},
    {10, "the certificate has expired: renew it on the server, and check both clocks"},
    {18, "the server's certificate is self-signed: check that this is the right address"},
    {19, "it was signed by a different CA: check the CA certificate and the address"},
    {20, "it was signed by a different CA: check the CA certificate and the address"},
    {62, "the certificate is for other names: add this name to its SANs, or use one of its names"},
    {64,
     "the certificate is for other addresses: add this address to its SANs, or use one of its "
     "addresses"},
};

std::string certificate_remedy(const TransferFault& fault) {
  for (const auto& row : kVerifications)
    if (row.code == fault.verification) return row.remedy;
  if (fault.text.find("subject name") != std::string::npos) return kVerifications[5].remedy;
  return "check the address, the CA certificate and both clocks";
}

template <class Thrown = Error>
[[noreturn]] void throw_error(const TransferFault& fault, const std::string& what,
                              std::string remedy) {
  throw Thrown(fmt::format("{}: {}: {}", fault.url, what, fault.text), std::move(remedy));
}

}  // namespace

bool is_alert(const std::string& text) {
  const std::string small = lower(text);
  for (const char* word :
       {"alert bad certificate", "alert unknown ca", "alert certificate", "certificate required",
        "alert unsupported certificate", "alert access denied", "alert handshake failure"})
    if (small.find(word) != std::string::npos) return true;
  return false;
}

void throw_fault(const TransferFault& fault) {
  using Kind = TransferFault::Kind;
  switch (fault.kind) {
    case Kind::silence:
      throw Silence(fmt::format("no response from {}: {}", fault.url, fault.text),
                    "check that it is running, and that no firewall blocks it");
    case Kind::late: {
      const auto what = fmt::format("no response from {} in time: {}", fault.url, fault.text);
      const auto* remedy = "it may be busy: run the same command again";
      if (!fault.was_connected) throw NoConnection(what, remedy);
      throw TimedOut(what, remedy);
    }
    case Kind::certificate:
      throw_error<UntrustedCertificate>(fault, "its certificate is not trusted", certificate_remedy(fault));
    case Kind::our_credentials:
      throw_error(
          fault, "the server rejected the client certificate",
          "check that it is signed by the server's CA, has not expired, and matches its key");
    case Kind::tls:
      throw_error<NoTls>(fault, "no TLS connection", "check that this port supports TLS 1.2 or newer");
    case Kind::too_large:
      throw_error<ResponseTooLarge>(
          fault, "the response is larger than " + size_limit_text(fault.largest_body),
          "check that this is the right address");
    case Kind::stopped:
      throw Interrupted();
    case Kind::other:
      throw_error(fault, "the request failed", "check that this is the right address");
  }
  throw Error(fault.text);
}

}  // namespace kcluster
