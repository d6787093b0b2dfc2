#include "pki/successor_key.h"

#include <openssl/evp.h>

#include <catch2/catch.hpp>

namespace kcluster {

TEST_CASE("the successor of a key is another key of the same algorithm and size") {
  for (const auto algorithm : {Algorithm::rsa_3072, Algorithm::ecdsa_p256, Algorithm::ecdsa_p384}) {
    const auto old = Key::make(algorithm);
    const auto certificate = Certificate::authority({{"ca"}}, old);
    for (const auto& key : {successor_key(old), successor_key(certificate)}) {
      CHECK(EVP_PKEY_get_base_id(key.raw()) == EVP_PKEY_get_base_id(old.raw()));
      CHECK(EVP_PKEY_get_bits(key.raw()) == EVP_PKEY_get_bits(old.raw()));
      CHECK_FALSE(certificate.matches(key));
    }
  }
}

TEST_CASE("a chosen algorithm takes the place of the old key's") {
  const auto key = successor_key(Key::make(Algorithm::ecdsa_p256), Algorithm::ecdsa_p384);
  CHECK(EVP_PKEY_get_bits(key.raw()) == 384);
}

}  // namespace kcluster
