#include "pki/successor_key.h"

#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <algorithm>

#include "pki/openssl.h"

namespace kcluster {
namespace {

Key key_like(EVP_PKEY* old) {
  constexpr const char* kFailure = "cannot create a private key";
  constexpr int kFewestRsaBits = 2048;
  const int type = EVP_PKEY_get_base_id(openssl::need_object(old, "cannot read a public key"));
  if (type != EVP_PKEY_RSA && type != EVP_PKEY_EC && !openssl::is_ml_dsa(old))
    return Key::make(Algorithm::ecdsa_p256);
  // The context takes the type and the curve from the old key, but not RSA's size.
  const openssl::Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      openssl::need_object(EVP_PKEY_CTX_new_from_pkey(nullptr, old, nullptr), kFailure));
  openssl::need(EVP_PKEY_keygen_init(context.get()), kFailure);
  if (type == EVP_PKEY_RSA) {
    const int bits = std::max(EVP_PKEY_get_bits(old), kFewestRsaBits);
    openssl::need(EVP_PKEY_CTX_set_rsa_keygen_bits(context.get(), bits), kFailure);
  }
  EVP_PKEY* generated = nullptr;
  openssl::need(EVP_PKEY_keygen(context.get(), &generated), kFailure);
  const openssl::Owned<EVP_PKEY, EVP_PKEY_free> key(generated);
  const auto pem = openssl::writer();
  openssl::need(
      PEM_write_bio_PrivateKey(pem.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr),
      kFailure);
  return Key::parse(Secret(openssl::text(pem)).reveal(), "the new key");
}

}  // namespace

Key successor_key(const Key& old, std::optional<Algorithm> chosen) {
  return chosen ? Key::make(*chosen) : key_like(old.raw());
}

Key successor_key(const Certificate& old, std::optional<Algorithm> chosen) {
  return chosen ? Key::make(*chosen) : key_like(X509_get0_pubkey(old.raw()));
}

}  // namespace kcluster
