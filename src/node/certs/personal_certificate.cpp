#include "node/certs/personal_certificate.h"

#include <algorithm>

#include "base/error.h"
#include "pki/certificate.h"
#include "status/certificates.h"

namespace kcluster {

std::string sign_personal_certificate(const std::string& request, Seconds lifetime,
                                      const Files& files, Time now) {
  constexpr std::chrono::minutes kClockError{5};
  const auto base = certificates_directory(files) + "/ca";
  const auto key_text = files.read(base + ".key");
  if (!key_text) return {};
  const auto key = Key::parse(*key_text, base + ".key");
  // During a rotation the file has two CAs.
  const auto cas = Certificate::parse(files.read(base + ".crt").value_or(""), base + ".crt");
  const auto ca = std::ranges::find_if(cas, [&](const auto& each) { return each.matches(key); });
  if (ca == cas.end())
    throw Error(base + ".key is not the key of " + base + ".crt", "kcluster doctor");
  const auto start = std::chrono::floor<Seconds>(now);
  const CertificateSpec spec{.usages = {Usage::client_auth},
                             .not_before = start - kClockError,
                             .not_after = std::min(start + lifetime, ca->not_after())};
  return Certificate::for_request(request, spec, *ca, key).pem();
}

}  // namespace kcluster
