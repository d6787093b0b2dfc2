#include "pki/key_agreement.h"

#include <openssl/evp.h>
#include <openssl/pem.h>

#include "base/error.h"
#include "pki/openssl.h"

namespace kcluster {
namespace {

using AgreementKey = openssl::Owned<EVP_PKEY, EVP_PKEY_free>;

constexpr std::size_t kX25519Bytes = 32;

bool is_x25519(const AgreementKey& key) {
  if (!key) openssl::reason();  // empties the queue of errors
  return key && EVP_PKEY_is_a(key.get(), "X25519") == 1;
}

int no_passphrase(char*, int, int, void*) { return 0; }

unsigned char* bytes_of(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string raw_public_key(const AgreementKey& key) {
  std::string raw(kX25519Bytes, '\0');
  auto size = raw.size();
  openssl::need(EVP_PKEY_get_raw_public_key(key.get(), bytes_of(raw), &size),
                "cannot read an X25519 key");
  return raw;
}

Secret derive(const AgreementKey& own, const AgreementKey& peer) {
  constexpr const char* kFailed = "the X25519 key agreement failed";
  const openssl::Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      openssl::need_object(EVP_PKEY_CTX_new(own.get(), nullptr), kFailed));
  std::string secret(kX25519Bytes, '\0');
  auto size = secret.size();
  openssl::need(EVP_PKEY_derive_init(context.get()), kFailed);
  openssl::need(EVP_PKEY_derive_set_peer(context.get(), peer.get()), kFailed);
  openssl::need(EVP_PKEY_derive(context.get(), bytes_of(secret), &size), kFailed);
  return Secret(std::move(secret));
}

AgreementKey from_raw(std::string_view bytes, decltype(EVP_PKEY_new_raw_public_key)* make) {
  const auto* data = reinterpret_cast<const unsigned char*>(bytes.data());
  return AgreementKey(openssl::need_object(make(EVP_PKEY_X25519, nullptr, data, bytes.size()),
                                           "invalid X25519 key"));
}

SharedSecret agreed_by(const AgreementKey& recipient, std::string_view sender) {
  return {derive(recipient, from_raw(sender, EVP_PKEY_new_raw_public_key)), std::string(sender),
          raw_public_key(recipient)};
}

}  // namespace

SharedSecret agree_with(std::string_view recipient_pem, const std::string& where) {
  const AgreementKey recipient(
      PEM_read_bio_PUBKEY(openssl::reader(recipient_pem).get(), nullptr, no_passphrase, nullptr));
  if (!is_x25519(recipient) || recipient_pem.find("PRIVATE KEY") != recipient_pem.npos)
    throw Error(where + " is not an X25519 public key or a list of age recipients",
                "create a pair: openssl genpkey -algorithm X25519 -out backup.key && openssl pkey "
                "-in backup.key -pubout -out backup.pub",
                Exit::usage);
  return agree_with_raw(raw_public_key(recipient));
}

SharedSecret agree_with_raw(std::string_view recipient) {
  const AgreementKey sender(openssl::need_object(EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519"),
                                                 "cannot generate an X25519 key"));
  return {derive(sender, from_raw(recipient, EVP_PKEY_new_raw_public_key)), raw_public_key(sender),
          std::string(recipient)};
}

std::optional<SharedSecret> agree_as(const Secret& recipient_pem, std::string_view sender) {
  const AgreementKey recipient(PEM_read_bio_PrivateKey(
      openssl::reader(recipient_pem.reveal()).get(), nullptr, no_passphrase, nullptr));
  if (!is_x25519(recipient)) return std::nullopt;
  return agreed_by(recipient, sender);
}

SharedSecret agree_as_raw(const Secret& recipient, std::string_view sender) {
  return agreed_by(from_raw(recipient.reveal(), EVP_PKEY_new_raw_private_key), sender);
}

}  // namespace kcluster
