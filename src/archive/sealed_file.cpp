#include "archive/sealed_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "host/random.h"
#include "pki/aead.h"
#include "pki/age.h"
#include "pki/age_keys.h"
#include "pki/digest.h"
#include "pki/scrypt.h"

namespace kcluster {
namespace {

using sealed::chunk_bytes;
using sealed::header_bytes;

constexpr std::size_t kSealedChunk = chunk_bytes + gcm_tag_bytes;
constexpr std::size_t kSaltAt = 22, kSaltBytes = 32;
constexpr std::size_t kRecent = 64;  // chunks: 4 MiB

enum class Place { within, last };

std::string nonce(std::uint64_t chunk, Place place) {
  std::string made(gcm_nonce_bytes, '\0');
  for (int i = 0; i < 8; ++i) made[10 - i] = static_cast<char>(chunk >> (8 * i) & 0xff);
  made[11] = place == Place::last ? 1 : 0;
  return made;
}

unsigned byte_at(std::string_view header, std::size_t at) {
  return static_cast<unsigned char>(header[at]);
}

ScryptCost cost_of(std::string_view header) {
  const ScryptCost cost{byte_at(header, 19), byte_at(header, 20), byte_at(header, 21)};
  if (cost.log_cost < 10 || cost.log_cost > 16 || cost.block != 8 || cost.parallel < 1 ||
      cost.parallel > 8)
    throw Error(
        "the encrypted file uses unsupported key derivation parameters; scrypt may need at most "
        "64 MiB");
  return cost;
}

std::string encrypted(std::string_view plain, const sealed::Payload& payload, std::uint64_t chunk,
                      Place place) {
  return (payload.is_age ? chacha_seal : gcm_seal)(plain, payload.key, nonce(chunk, place));
}

std::string opened(const FileBytes& below, const sealed::Payload& payload, std::uint64_t chunk,
                   Place place) {
  const auto at = payload.offset + chunk * kSealedChunk;
  std::string bytes(std::min<std::uint64_t>(kSealedChunk, below.size() - at), '\0');
  below.read(at, bytes);
  auto plain = (payload.is_age ? chacha_open : gcm_open)(bytes, payload.key, nonce(chunk, place));
  if (plain) return std::move(*plain);
  if (chunk == 0 && !payload.is_age)  // age's header has proved the key
    throw WrongKey(
        "the encrypted file cannot be decrypted: the key is wrong or the file was changed",
        "use the key file or passphrase it was encrypted with");
  throw Error(fmt::format("the encrypted file is damaged or truncated at bytes {} to {}", at,
                          at + bytes.size() - 1),
              "take another backup");
}

using Recent = std::map<std::uint64_t, std::string>;

const std::string& remember(Recent& recent, std::uint64_t chunk, std::string plain) {
  if (recent.size() >= kRecent) recent.erase(recent.begin());
  return recent[chunk] = std::move(plain);
}

// copies from the chunks that the bytes lie in
template <class Chunk>
void copy_out(std::uint64_t offset, std::span<char> into, Chunk chunk) {
  while (!into.empty()) {
    const std::string& plain = chunk(offset / chunk_bytes);
    const auto within = offset % chunk_bytes;
    const auto count = std::min<std::uint64_t>(plain.size() - within, into.size());
    std::copy_n(plain.data() + within, count, into.data());
    offset += count;
    into = into.subspan(count);
  }
}

void need_within(std::uint64_t size, std::uint64_t offset, std::size_t count) {
  if (offset > size || count > size - offset) throw Error("the encrypted file is truncated");
}

Secret agreed_key(std::string_view header, const SealSource& source) {
  const auto key_of = [&](const SharedSecret& shared) {
    return Secret(hmac_sha256(shared.secret, std::string(header) + shared.recipient));
  };
  if (source.kind == SealSource::Kind::public_key) return key_of(source.agreed);
  if (const auto shared = agree_as(source.secret, header.substr(kSaltAt, kSaltBytes)))
    return key_of(*shared);
  throw WrongKey("it was encrypted with a public key",
                 "specify the private key of that pair with --key-file", Exit::usage);
}

Secret age_file_key(std::string_view header, const SealSource& source) {
  if (!source.age_recipients.empty()) return source.secret.clone();
  if (auto key = age::find_file_key(header, age::parse_identities(source.secret)))
    return *std::move(key);
  if (header.find("\n-> mlkem768") != header.npos)
    throw WrongKey("it was encrypted with age for a post-quantum key, which kcluster cannot use",
                   "pipe `age --decrypt --identity KEY FILE` into this command, with - as the "
                   "backup",
                   Exit::usage);
  throw WrongKey("it was encrypted with age, and the key is not that of any of its recipients",
                 "specify one with --key-file; for a passphrase, an ssh key or a plugin, pipe "
                 "`age --decrypt` into this command, with - as the backup",
                 Exit::usage);
}

sealed::Payload payload_after(std::string_view head, const SealSource& source) {
  if (!head.starts_with(age::magic))
    return {sealed::file_key(head.substr(0, header_bytes), source), header_bytes};
  const auto header = age::header_in(head);
  return {age::payload_key(header, age_file_key(header, source)), header.size(), true};
}

}  // namespace

SealSource public_key_source(std::string_view text, const std::string& where) {
  if (lower(text).find("age-secret-key-1") != text.npos)
    throw Error(where + " contains a private age key",
                "list only recipients there; `age-keygen -y KEY` prints a key's", Exit::usage);
  constexpr auto kKind = SealSource::Kind::public_key;
  if (!age::has_recipients(text)) return {kKind, {}, agree_with(text, where)};
  return {kKind, age::new_file_key(), {}, age::parse_recipients(text, where)};
}

bool is_public_key(std::string_view text) {
  return text.find("BEGIN PUBLIC KEY") != text.npos ||
         (age::has_recipients(text) && attempt([&] { return age::parse_recipients(text, ""); }));
}

bool opens_files_of(const Secret& key, const SealSource& source) {
  const auto header = sealed::make_header(source);
  const SealSource reader{SealSource::Kind::key_file, key.clone()};
  const auto found = attempt([&] { return payload_after(header, reader); });
  return found && equal_secretly(found->key.reveal(), payload_after(header, source).key.reveal());
}

std::string sealed::make_header(const SealSource& source) {
  if (!source.age_recipients.empty()) return age::make_header(source.secret, source.age_recipients);
  const auto kind = source.kind;
  const ScryptCost cost;
  std::string made(magic);
  for (const auto value : {static_cast<unsigned>(kind), cost.log_cost, cost.block, cost.parallel})
    made.push_back(static_cast<char>(value));
  if (kind == SealSource::Kind::public_key) made += source.agreed.sender;
  made += random_bytes(kSaltBytes);
  made.resize(header_bytes);
  return made;
}

Secret sealed::file_key(std::string_view header, const SealSource& source) {
  if (header.size() != header_bytes || !header.starts_with(magic))
    throw Error("not an encrypted file");
  if (byte_at(header, magic.size()) == static_cast<unsigned>(SealSource::Kind::public_key))
    return agreed_key(header, source);
  if (byte_at(header, magic.size()) != static_cast<unsigned>(source.kind))
    throw WrongKey(source.kind == SealSource::Kind::key_file
                       ? "it was encrypted with a passphrase, not with a key file"
                       : "it was encrypted with a key file, not with a passphrase",
                   "use the one it was encrypted with", Exit::usage);
  if (source.kind == SealSource::Kind::passphrase)
    return Secret(hmac_sha256(
        scrypt(source.secret, header.substr(kSaltAt, kSaltBytes), cost_of(header)), header));
  if (source.secret.size() < least_key_bytes)
    throw Error(fmt::format("a key file must have at least {} bytes", least_key_bytes),
                "create one: head -c 32 /dev/urandom > FILE", Exit::usage);
  return Secret(hmac_sha256(source.secret, header));
}

std::optional<SealSource::Kind> sealed_kind(const FileBytes& bytes) {
  if (bytes.size() < header_bytes) return std::nullopt;
  std::string header(header_bytes, '\0');
  bytes.read(0, header);
  if (header.starts_with(age::magic)) return SealSource::Kind::public_key;
  if (!header.starts_with(sealed::magic)) return std::nullopt;
  const auto kind = byte_at(header, sealed::magic.size());
  return kind <= 2 ? static_cast<SealSource::Kind>(kind) : SealSource::Kind::key_file;
}

SealedNewFile::SealedNewFile(NewFile& below, const SealSource& source) : below_(below) {
  const auto header = sealed::make_header(source);
  payload_ = payload_after(header, source);
  below_.append(header);
}

// the last chunk is known only at the end, so a full one waits for more
void SealedNewFile::append(std::string_view bytes) {
  size_ += bytes.size();
  while (!bytes.empty()) {
    if (open_.size() == chunk_bytes) {
      below_.append(encrypted(open_, payload_, chunks_, Place::within));
      ++chunks_;
      open_.clear();
    }
    const auto taken = bytes.substr(0, chunk_bytes - open_.size());
    open_ += taken;
    bytes.remove_prefix(taken.size());
  }
}

void SealedNewFile::read(std::uint64_t offset, std::span<char> into) const {
  need_within(size_, offset, into.size());
  copy_out(offset, into, [this](std::uint64_t chunk) -> const std::string& {
    if (chunk == chunks_) return open_;
    const auto found = recent_.find(chunk);
    if (found != recent_.end()) return found->second;
    return remember(recent_, chunk, opened(below_, payload_, chunk, Place::within));
  });
}

void SealedNewFile::patch(std::uint64_t, std::string_view) {
  throw Error("an encrypted file cannot be patched");
}

void SealedNewFile::reserve(std::uint64_t) {
  throw Error("an encrypted file cannot contain a hole");
}

void SealedNewFile::keep() {
  below_.append(encrypted(open_, payload_, chunks_, Place::last));
  below_.keep();
}

SealedBytes::SealedBytes(const FileBytes& below, const SealSource& source) : below_(below) {
  if (below.size() < header_bytes + gcm_tag_bytes) throw Error("the encrypted file is truncated");
  std::string head(std::min<std::uint64_t>(age::longest_header, below.size()), '\0');
  below.read(0, head);
  payload_ = payload_after(head, source);
  const auto body = below.size() - payload_.offset;
  chunks_ = (body + kSealedChunk - 1) / kSealedChunk;
  if (body == 0 || body < (chunks_ - 1) * kSealedChunk + gcm_tag_bytes)
    throw Error("the encrypted file is truncated", "take another backup");
  size_ = body - chunks_ * gcm_tag_bytes;
  if (chunks_ > 1) remember(recent_, 0, opened(below_, payload_, 0, Place::within));
  remember(recent_, chunks_ - 1, opened(below_, payload_, chunks_ - 1, Place::last));
}

void SealedBytes::read(std::uint64_t offset, std::span<char> into) const {
  need_within(size_, offset, into.size());
  copy_out(offset, into, [this](std::uint64_t chunk) -> const std::string& {
    const auto found = recent_.find(chunk);
    if (found != recent_.end()) return found->second;
    const auto place = chunk + 1 == chunks_ ? Place::last : Place::within;
    return remember(recent_, chunk, opened(below_, payload_, chunk, place));
  });
}

}  // namespace kcluster
