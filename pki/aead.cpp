#include "pki/aead.h"

#include <cstring>

#include "host/random.h"
#include "pki/openssl.h"

namespace kcluster {
namespace {

using openssl::need;
using Cipher = openssl::Owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free>;

unsigned char* raw(std::string& bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }
const unsigned char* raw(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

constexpr const char* kCipherFailed = "OpenSSL cannot use the cipher";

enum class Direction { open = 0, seal = 1 };

const EVP_CIPHER* cipher_for(const Secret& key) {
  switch (key.size()) {
    case 16:
      return EVP_aes_128_gcm();
    case 24:
      return EVP_aes_192_gcm();
    case 32:
      return EVP_aes_256_gcm();
    default:
      throw Error("an AES key must have 16, 24 or 32 bytes");
  }
}

const EVP_CIPHER* chacha_for(const Secret& key) {
  if (key.size() != 32) throw Error("a ChaCha20 key must have 32 bytes");
  return EVP_chacha20_poly1305();
}

Cipher begin(const EVP_CIPHER* cipher, Direction direction, const Secret& key,
             std::string_view nonce) {
  if (nonce.size() != gcm_nonce_bytes) throw Error("a nonce must have 12 bytes");
  Cipher context(openssl::need_object(EVP_CIPHER_CTX_new(), kCipherFailed));
  need(EVP_CipherInit_ex(context.get(), cipher, nullptr, raw(key.reveal()), raw(nonce),
                         static_cast<int>(direction)),
       kCipherFailed);
  return context;
}

std::string update(const Cipher& context, std::string_view bytes) {
  std::string out(bytes.size(), '\0');
  int size = 0;
  need(EVP_CipherUpdate(context.get(), raw(out), &size, raw(bytes), static_cast<int>(bytes.size())),
       kCipherFailed);
  return out;
}

std::string seal_with(const EVP_CIPHER* cipher, std::string_view plain, const Secret& key,
                      std::string_view nonce) {
  const auto context = begin(cipher, Direction::seal, key, nonce);
  auto sealed = update(context, plain);
  unsigned char rest[gcm_tag_bytes];
  int size = 0;
  need(EVP_CipherFinal_ex(context.get(), rest, &size), kCipherFailed);
  std::string tag(gcm_tag_bytes, '\0');
  need(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, gcm_tag_bytes, tag.data()),
       kCipherFailed);
  return sealed + tag;
}

std::optional<std::string> open_with(const EVP_CIPHER* cipher, std::string_view sealed,
                                     const Secret& key, std::string_view nonce) {
  if (sealed.size() < gcm_tag_bytes) return std::nullopt;
  const auto context = begin(cipher, Direction::open, key, nonce);
  std::string tag(sealed.substr(sealed.size() - gcm_tag_bytes));
  auto plain = update(context, sealed.substr(0, sealed.size() - gcm_tag_bytes));
  need(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, gcm_tag_bytes, tag.data()),
       kCipherFailed);
  unsigned char rest[gcm_tag_bytes];
  int size = 0;
  if (EVP_CipherFinal_ex(context.get(), rest, &size) == 1) return plain;
  ERR_clear_error();
  return std::nullopt;
}

}  // namespace

std::string gcm_seal(std::string_view plain, const Secret& key, std::string_view nonce) {
  return seal_with(cipher_for(key), plain, key, nonce);
}

std::optional<std::string> gcm_open(std::string_view sealed, const Secret& key,
                                    std::string_view nonce) {
  return open_with(cipher_for(key), sealed, key, nonce);
}

std::string chacha_seal(std::string_view plain, const Secret& key, std::string_view nonce) {
  return seal_with(chacha_for(key), plain, key, nonce);
}

std::optional<std::string> chacha_open(std::string_view sealed, const Secret& key,
                                       std::string_view nonce) {
  return open_with(chacha_for(key), sealed, key, nonce);
}

BlockTagger::BlockTagger() : key_(random_bytes(32)) {}

std::vector<std::uint64_t> BlockTagger::tags(std::string_view bytes, std::size_t block_size,
                                             std::uint64_t first) const {
  std::string nonce(gcm_nonce_bytes, '\0');
  const auto context = begin(chacha_for(key_), Direction::seal, key_, nonce);
  std::vector<std::uint64_t> all;
  for (std::size_t at = 0; at < bytes.size(); at += block_size, ++first) {
    const auto block = bytes.substr(at, block_size);
    std::memcpy(nonce.data(), &first, sizeof first);
    unsigned char rest[gcm_tag_bytes];
    int size = 0;
    need(EVP_CipherInit_ex(context.get(), nullptr, nullptr, nullptr, raw(nonce), -1), kCipherFailed);
    need(EVP_CipherUpdate(context.get(), nullptr, &size, raw(block), static_cast<int>(block.size())),
         kCipherFailed);
    need(EVP_CipherFinal_ex(context.get(), rest, &size), kCipherFailed);
    need(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, sizeof(std::uint64_t),
                             &all.emplace_back()),
         kCipherFailed);
  }
  return all;
}

}  // namespace kcluster
