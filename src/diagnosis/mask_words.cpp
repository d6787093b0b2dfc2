#include "diagnosis/mask_words.h"

#include <algorithm>
#include <cctype>
#include <vector>

#include "base/text.h"

namespace kcluster {
namespace {

/// Anywhere in a name, once its separators are left out.
constexpr std::string_view kNames[] = {"token",      "password",      "passwd",         "passphrase",
                                       "secret",     "credential",    "clientkeydata",  "apikey",
                                       "private",    "certificatekey"};
/// At the end of a name, once its separators are left out. "key" alone names too much else.
constexpr std::string_view kNameEndings[] = {"pass",       "pwd",       "psk",        "encryptionkey",
                                             "accesskey",  "masterkey", "signingkey", "sharedkey",
                                             "licensekey", "authkey",   "appkey",     "sessionkey"};
/// Their value is secret if it has the form USER:PASSWORD, as for curl.
constexpr std::string_view kLoginFlags[] = {"-u", "-U", "--user", "--proxy-user"};
/// containerd's table of HTTP headers for a registry, where a token can have any name.
constexpr std::string_view kHeaderTable = "header";
/// Of all words that contain "auth".
constexpr std::string_view kUnrelatedWords[] = {"author", "authors", "authority", "authorities"};
/// As its last word, these say that a name stands for something about a secret.
constexpr std::string_view kHarmlessEndings[] = {"ttl",  "usage", "usages",     "group",  "groups",
                                                 "mode", "ref",   "kubeconfig", "version", "bypass"};
constexpr std::string_view kHarmlessNames[] = {"secretname", "imagepullsecrets",
                                               "discoverytokencacerthash", "pwd", "oldpwd"};
constexpr std::string_view kCredentials[] = {"token",  "password", "passwd", "passphrase",
                                             "secret", "pass",     "pwd"};
constexpr std::string_view kPaths[] = {"/etc/", "/var/", "/run/", "/usr/", "/root/", "/opt/"};
constexpr std::string_view kIdentities[] = {"sha256:", "containerd://", "cri-o://", "docker://"};
constexpr std::string_view kMaskedAlready = "(masked,";  // as in "(masked, old)"
constexpr std::size_t kTokenId = 6, kTokenSecret = 16, kHexKey = 64;

template <class Table>
bool holds_any(std::string_view text, const Table& table) {
  return std::any_of(std::begin(table), std::end(table),
                     [&](std::string_view part) { return text.find(part) != text.npos; });
}

template <class Table>
bool starts_with_any(std::string_view text, const Table& table) {
  return std::any_of(std::begin(table), std::end(table),
                     [&](std::string_view part) { return text.starts_with(part); });
}

template <class Table>
bool ends_with_any(std::string_view text, const Table& table) {
  return std::any_of(std::begin(table), std::end(table),
                     [&](std::string_view part) { return text.ends_with(part); });
}

template <class Table>
bool is_any(std::string_view text, const Table& table) {
  return std::find(std::begin(table), std::end(table), text) != std::end(table);
}

/// In lower case: "DB_PASSWORD" and "tokenTTL" have two.
std::vector<std::string> words_of_name(std::string_view name) {
  std::vector<std::string> words;
  unsigned char last = ' ';
  for (const unsigned char each : name) {
    if (std::isalnum(each) != 0) {
      if (std::isalnum(last) == 0 || (std::isupper(each) != 0 && std::isupper(last) == 0))
        words.emplace_back();
      words.back() += static_cast<char>(std::tolower(each));
    }
    last = each;
  }
  return words;
}

bool all_of(std::string_view text, bool (*fits)(char)) {
  return !text.empty() && std::all_of(text.begin(), text.end(), fits);
}

bool is_token_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); }
bool is_hex(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}
bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool is_bootstrap_token(std::string_view word) {
  return word.size() == kTokenId + 1 + kTokenSecret && word[kTokenId] == '.' &&
         all_of(word.substr(0, kTokenId), is_token_letter) &&
         all_of(word.substr(kTokenId + 1), is_token_letter);
}

// "-----BEGIN " in base64 is LS0tLS1CRUdJTi; what goes on with " CERTIFICATE" is public.
bool is_encoded_key(std::string_view word) {
  return word.starts_with("LS0tLS1CRUdJTi") && !word.starts_with("LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS");
}

bool is_web_token(std::string_view word) {
  return word.starts_with("eyJ") && word.size() > kHexKey && word.find('.') != word.npos;
}

/// Not so for "1000:1000", nor for Kubernetes' users such as "system:admin".
bool is_login(std::string_view text) {
  const auto colon = text.find(':');
  return colon != text.npos && !text.starts_with("system:") &&
         !(all_of(text.substr(0, colon), is_digit) && all_of(text.substr(colon + 1), is_digit));
}

}  // namespace

bool is_secret_name(std::string_view name) {
  if (is_any(name, kLoginFlags) || name == kHeaderTable) return true;
  const auto words = words_of_name(name);
  const auto whole = join(words, "");
  if (words.empty() || is_any(words.back(), kHarmlessEndings) || is_any(whole, kHarmlessNames))
    return false;
  if (ends_with_any(whole, kNameEndings)) return true;
  return holds_any(whole, kNames) || std::ranges::any_of(words, [](const std::string& word) {
           return word.find("auth") != word.npos && !is_any(word, kUnrelatedWords);
         });
}

bool hides_settings_below(std::string_view name) {
  return is_secret_name(name) && name != "authentication" && name != "authorization";
}

bool is_secret_flag(std::string_view argument) {
  return argument.starts_with('-') && argument.find_first_of("= ") == argument.npos &&
         is_secret_name(argument);
}

bool is_secret_value(std::string_view name, std::string_view value) {
  const auto text = trim(value);
  if (text.empty() || text == "true" || text == "false" || text == "null" || text == "{}" ||
      text == "[]")
    return false;
  if (starts_with_any(text, kPaths) || text.starts_with(kMaskedAlready)) return false;
  if (is_any(name, kLoginFlags)) return is_login(text);
  if (name == kHeaderTable) return text.starts_with('{');
  return !all_of(text, is_digit) || text.size() >= kTokenId ||
         ends_with_any(lower(name), kCredentials);
}

bool is_secret_word(std::string_view word, std::string_view before) {
  if (is_bootstrap_token(word) || is_encoded_key(word) || is_web_token(word)) return true;
  if (word.find("AGE-SECRET-KEY-") != word.npos || word.starts_with("AGE-PLUGIN-")) return true;
  return word.size() == kHexKey && all_of(word, is_hex) && !ends_with_any(before, kIdentities);
}

}  // namespace kcluster
