#include "pki/md5.h"

#include <openssl/md5.h>

#include "pki/openssl.h"

namespace kcluster {

std::optional<std::string> md5(std::string_view bytes) {
  std::string digest(MD5_DIGEST_LENGTH, '\0');
  auto* into = reinterpret_cast<unsigned char*>(digest.data());
  if (EVP_Digest(bytes.data(), bytes.size(), into, nullptr, EVP_md5(), nullptr) == 1) return digest;
  ERR_clear_error();
  return std::nullopt;
}

}  // namespace kcluster
