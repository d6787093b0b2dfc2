#include "pki/age.h"

#include <openssl/core_names.h>
#include <openssl/kdf.h>

#include "base/text.h"
#include "host/random.h"
#include "pki/aead.h"
#include "pki/digest.h"
#include "pki/key_agreement.h"
#include "pki/openssl.h"

namespace kcluster::age {
namespace {

constexpr std::size_t kFileKeyBytes = 16, kPayloadNonceBytes = 16, kDerivedBytes = 32;
constexpr std::size_t kEncodedSize = 43;  // of 32 bytes: a key, a wrapped file key or the MAC
constexpr std::string_view kStanza = "-> X25519 ", kMacLine = "\n--- ";
/// What follows the three dashes: a blank, the MAC, a newline and the nonce.
constexpr std::size_t kTrailer = 1 + kEncodedSize + 1 + kPayloadNonceBytes;

Secret hkdf_sha256(const Secret& key, std::string_view salt, std::string_view info) {
  constexpr const char* kFailed = "cannot derive a key";
  const openssl::Owned<EVP_KDF, EVP_KDF_free> kdf(
      openssl::need_object(EVP_KDF_fetch(nullptr, "HKDF", nullptr), kFailed));
  const openssl::Owned<EVP_KDF_CTX, EVP_KDF_CTX_free> context(
      openssl::need_object(EVP_KDF_CTX_new(kdf.get()), kFailed));
  const auto input = [](const char* name, std::string_view bytes) {
    return OSSL_PARAM_construct_octet_string(name, const_cast<char*>(bytes.data()), bytes.size());
  };
  std::string digest = "SHA256", derived(kDerivedBytes, '\0');
  const OSSL_PARAM parameters[] = {
      OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, digest.data(), 0),
      input(OSSL_KDF_PARAM_KEY, key.reveal()), input(OSSL_KDF_PARAM_SALT, salt),
      input(OSSL_KDF_PARAM_INFO, info), OSSL_PARAM_construct_end()};
  auto* into = reinterpret_cast<unsigned char*>(derived.data());
  openssl::need(EVP_KDF_derive(context.get(), into, derived.size(), parameters), kFailed);
  return Secret(std::move(derived));
}

std::string unpadded(std::string_view bytes) { return base64(bytes).substr(0, kEncodedSize); }

Secret wrapping_key(const SharedSecret& shared) {
  return hkdf_sha256(shared.secret, shared.sender + shared.recipient,
                     "age-encryption.org/v1/X25519");
}

/// Each wrapping key is used once.
std::string zero_nonce() { return std::string(gcm_nonce_bytes, '\0'); }

std::string with_mac(std::string_view text, const Secret& file_key) {
  return std::string(text) + " " +
         unpadded(hmac_sha256(hkdf_sha256(file_key, "", "header"), text)) + "\n";
}

Error damaged_header() {
  return Error("the header of the age file is damaged, or larger than 64 KiB",
               "use another backup");
}

}  // namespace

Secret new_file_key() { return Secret(random_bytes(kFileKeyBytes)); }

std::string make_header(const Secret& file_key, std::span<const std::string> recipients) {
  std::string text(magic);
  for (const auto& recipient : recipients) {
    const auto shared = agree_with_raw(recipient);
    text += std::string(kStanza) + unpadded(shared.sender) + "\n" +
            unpadded(chacha_seal(file_key.reveal(), wrapping_key(shared), zero_nonce())) + "\n";
  }
  text = with_mac(text + "---", file_key) + random_bytes(kPayloadNonceBytes);
  if (text.size() > longest_header)
    throw Error("there are too many age recipients", "list at most 600", Exit::usage);
  return text;
}

std::string_view header_in(std::string_view head) {
  const auto line = head.find(kMacLine);
  const auto rest = kMacLine.size() - 1 + kTrailer;
  if (line == head.npos || head.size() - line < rest) throw damaged_header();
  return head.substr(0, line + rest);
}

/// Stanzas of other kinds are skipped. The MAC covers them too.
std::optional<Secret> find_file_key(std::string_view header, std::span<const Secret> identities) {
  const auto lines = split(header.substr(0, header.size() - kTrailer), '\n');
  for (std::size_t i = 0; i + 1 < lines.size(); ++i) {
    if (!lines[i].starts_with(kStanza)) continue;
    const auto sender = unbase64(lines[i].substr(kStanza.size())).value_or("");
    const auto wrapped = unbase64(lines[i + 1]).value_or("");
    if (sender.size() != kDerivedBytes || wrapped.size() != kFileKeyBytes + gcm_tag_bytes)
      throw damaged_header();
    for (const auto& identity : identities)
      if (auto key =
              chacha_open(wrapped, wrapping_key(agree_as_raw(identity, sender)), zero_nonce()))
        return Secret(*std::move(key));
  }
  return std::nullopt;
}

Secret payload_key(std::string_view header, const Secret& file_key) {
  const auto nonce_at = header.size() - kPayloadNonceBytes;
  if (!equal_secretly(header.substr(0, nonce_at),
                      with_mac(header.substr(0, header.size() - kTrailer), file_key)))
    throw damaged_header();
  return hkdf_sha256(file_key, header.substr(nonce_at), "payload");
}

}  // namespace kcluster::age
