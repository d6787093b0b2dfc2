#include <algorithm>
#include <functional>
#include <optional>
#include <span>
#include <utility>

#include "base/text.h"
#include "diagnosis/mask.h"
#include "diagnosis/mask_words.h"
#include "diagnosis/masked_lines.h"

namespace kcluster {
namespace {

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}
bool of_name(char c) { return is_letter(c) || c == '_' || c == '-'; }
bool of_word(char c) {
  return is_letter(c) || std::string_view("+/=_.-").find(c) != std::string_view::npos;
}
bool ends_value(char c) {
  return std::string_view(" \t\"',}];\\").find(c) != std::string_view::npos;
}
bool between(char c) { return std::string_view(" \t\"'\\").find(c) != std::string_view::npos; }

template <class Fits>
std::size_t run_end(std::string_view line, std::size_t at, Fits fits) {
  while (at < line.size() && fits(line[at])) ++at;
  return at;
}

/// Where the value of a name that ends there begins: behind ":" or "=", of a flag behind a blank
/// too; npos: there is none.
std::size_t value_begin(std::string_view line, std::size_t name_end, bool is_flag) {
  auto at = run_end(line, name_end, between);
  if (at < line.size() && (line[at] == ':' || line[at] == '='))
    return run_end(line, at + 1, between);
  if (is_flag && line.substr(at).starts_with(',')) at = run_end(line, at + 1, between);  // a list
  return is_flag && at > name_end && !line.substr(at).starts_with("--") ? at : line.npos;
}

/// A secret value that goes on in the next lines.
struct OpenValue {
  std::string quote;                  ///< that closes it; "": none
  std::optional<std::size_t> indent;  ///< of the key of a block in YAML
  std::size_t brackets = 0;           ///< that are still to be closed
};

/// Where a line's content begins, behind the dashes of a list and the marks of a diff.
std::size_t content_begin(std::string_view line) { return line.find_first_not_of(" \t\r+-"); }

/// What opens a value: ", ', three of them as in TOML, or \" as in JSON that is itself in a string.
/// "": it is not quoted.
std::string_view opening_quote(std::string_view start) {
  for (const std::string_view quote : {R"(""")", "'''", R"(\")", "\"", "'"})
    if (start.starts_with(quote)) return quote;
  return {};
}

/// npos: it does not close in this line.
std::size_t closing_quote(std::string_view line, std::size_t at, std::string_view quote) {
  for (; at < line.size(); ++at) {
    const auto rest = line.substr(at);
    if (quote == "'" && rest.starts_with("''"))
      ++at;
    else if (rest.starts_with(quote))
      return at;
    else if (quote.ends_with('"') && rest.starts_with('\\'))
      ++at;
  }
  return std::string_view::npos;
}

/// Where the brackets that are open, or that open at `at`, have closed; else the line's end.
std::size_t closing_bracket(std::string_view line, std::size_t at, std::size_t& brackets) {
  for (; at < line.size(); ++at) {
    const char each = line[at];
    if (each == '\\') ++at;
    if (each == '"' || each == '\'')
      at = std::min(closing_quote(line, at + 1, line.substr(at, 1)), line.size());
    if (each == '[' || each == '{') ++brackets;
    if ((each == ']' || each == '}') && --brackets == 0) return at + 1;
  }
  return line.size();
}

/// "|", ">-" or "|2", perhaps with a comment.
bool opens_block(std::string_view value) {
  const auto header = value.substr(0, value.find_first_of(" \t\r"));
  return (header.starts_with('|') || header.starts_with('>')) &&
         header.find_first_not_of("+-0123456789", 1) == header.npos;
}

/// Whether the name that begins there is the key of a setting, whose value is the rest of the line.
bool is_key_of_line(std::string_view line, std::size_t name_begin) {
  constexpr std::size_t kWidestMargin = 200;
  if (name_begin > kWidestMargin) return false;
  auto before = trim(line.substr(0, name_begin));
  if (before.ends_with('.')) before = before.substr(0, before.find_last_of(" \t") + 1);  // db.password
  before = trim(before);
  return (before.find_first_not_of("+-# \t") == before.npos || before == "export") &&
         !line.substr(name_begin).starts_with("--");
}

/// Of "Authorization: Token x", the first word alone is no secret.
std::size_t word_end(std::string_view line, std::size_t begin) {
  const auto end_from = [&](std::size_t at) {
    return run_end(line, at, [](char c) { return !ends_value(c); });
  };
  const auto end = end_from(begin);
  const auto word = lower(line.substr(begin, end - begin));
  const bool is_scheme = word == "token" || word == "bearer" || word == "basic";
  return is_scheme && line.substr(end).starts_with(' ') ? end_from(end + 1) : end;
}

/// Where the value ends that begins there. `name` lies in the line.
std::size_t value_end(std::string_view line, std::string_view name, std::size_t begin,
                      OpenValue& open) {
  const auto before = line.substr(0, begin), rest = line.substr(begin);
  // value_begin() has passed all blanks and quotes, also those within the value.
  const auto passed = trim(before.substr(before.find_last_not_of(" \t\"'\\") + 1));
  const auto at = static_cast<std::size_t>(name.data() - line.data());
  const bool is_quoted = before.substr(0, at).ends_with('"') || before.substr(0, at).ends_with('\'');
  const bool is_key = is_key_of_line(line, is_quoted ? at - 1 : at);
  if (const auto quote = opening_quote(passed); !quote.empty()) {
    if (passed.substr(quote.size()).starts_with(quote)) return begin;  // it is empty
    const auto end = closing_quote(line, begin, quote);
    if (end == line.npos && is_key) open.quote = quote;
    return std::min(end, line.size());
  }
  const bool has_more_lines = trim(rest).empty() || rest.starts_with("# ");
  if (is_key && (opens_block(rest) || (has_more_lines && hides_settings_below(name)))) {
    open.indent = content_begin(line);
    return begin;
  }
  if (rest.starts_with('{') && !hides_settings_below(name)) return begin;
  if (rest.starts_with('[') || rest.starts_with('{')) {
    std::size_t brackets = 0;
    const auto end = closing_bracket(line, begin, brackets);
    if (is_key) open.brackets = brackets;
    return end;
  }
  const auto word = word_end(line, begin);
  if (!is_key || !is_secret_value(name, line.substr(begin, word - begin))) return word;
  return line.find_last_not_of(" \t\r,") + 1;
}

/// As in "cannot read /api/v1/secrets: forbidden", where the name is that of a resource.
bool ends_api_path(std::string_view before_name) {
  constexpr std::size_t kLongestPath = 400;
  const auto near = before_name.substr(before_name.size() - std::min(before_name.size(), kLongestPath));
  const auto word = near.substr(near.find_last_of(" \t\"?&") + 1);
  return word.ends_with('/') && (word.starts_with("/api/") || word.starts_with("/apis/"));
}

/// "token: x", "--token x", "token=x", "\"token\":\"x y\"".
std::string mask_named(std::string_view line, OpenValue& open) {
  std::string out;
  for (std::size_t at = 0; at < line.size();) {
    const auto end = run_end(line, at, of_name);
    if (end == at) {
      out += line[at++];
      continue;
    }
    const auto name = line.substr(at, end - at);
    const bool is_secret = is_secret_name(name) && !ends_api_path(line.substr(0, at));
    const auto begin = is_secret ? value_begin(line, end, name.starts_with('-')) : line.npos;
    const auto finish = begin == line.npos ? end : std::max(begin, value_end(line, name, begin, open));
    out += name;
    at = finish;
    if (begin == line.npos) continue;
    const auto value = line.substr(begin, finish - begin);
    out += line.substr(end, begin - end);
    out += is_secret_value(name, value) ? masked : std::string(value);
  }
  return out;
}

/// Whether the line belongs to a value that began in an earlier one.
bool continues_value(std::string_view line, OpenValue& open) {
  const auto indent = content_begin(line);
  if (indent == line.npos) return false;
  if (open.brackets > 0) return closing_bracket(line, indent, open.brackets), true;
  if (open.indent && indent > *open.indent) return true;
  open.indent.reset();
  if (open.quote.empty()) return false;
  if (closing_quote(line, indent, open.quote) != line.npos) open.quote.clear();
  return true;
}

/// Words that show by themselves what they are, and what follows Bearer and Basic. A word may hold
/// a path or a name in front of a token, so its parts are looked at as well.
std::string mask_words(std::string_view line) {
  std::string out;
  std::string_view last;
  for (std::size_t at = 0; at < line.size();) {
    const auto end = run_end(line, at, of_word);
    if (end == at) {
      out += line[at++];
      continue;
    }
    const auto word = line.substr(at, end - at);
    const bool follows = last == "Bearer" || last == "Basic" || last == "bearer";
    const auto equals = word.rfind('=', word.size() - 2);
    const auto tail = equals == word.npos ? word : word.substr(equals + 1);
    if (follows || is_secret_word(word, out))
      out += masked;
    else if (is_secret_word(tail, out))
      out += std::string(word.substr(0, word.size() - tail.size())) + masked;
    else
      out += word;
    last = word;
    at = end;
  }
  return out;
}

/// The part of a word that is a login: of "scheme://USER:PASSWORD@host/path" or "scheme://TOKEN@host"
/// from behind the scheme, or of "NAME=USER:PASSWORD@host". A password may have any sign, also "/".
std::string_view login_in(std::string_view word, bool follows_scheme) {
  auto sign = word.rfind('@');
  if (sign != word.npos && sign > 0 && word.substr(sign).starts_with("@sha256:"))
    sign = word.rfind('@', sign - 1);
  if (sign == word.npos) return {};
  const auto colon = word.find(':');
  if (follows_scheme) {
    const auto slash = word.find('/');
    const auto in_host = word.substr(0, slash).rfind('@');
    if (colon < std::min(slash, sign) && !word.starts_with('[')) return word.substr(0, sign);
    return word.substr(0, in_host == word.npos ? 0 : in_host);
  }
  if (colon >= sign || sign + 1 == word.size()) return {};
  const auto user = word.substr(0, colon).find_last_of("=,([{<") + 1;
  const auto login = word.substr(user, sign - user);
  // Kubernetes names its contexts "system:node:NAME@CLUSTER".
  return login.starts_with("system:") ? std::string_view() : login;
}

constexpr std::string_view kAfterScheme = "://";

/// An apostrophe ends the word, unless it stands in a password: between ":" and "@".
std::size_t login_word_end(std::string_view line, std::size_t begin) {
  auto end = begin;
  while (end < line.size() && !between(line[end]) && !line.substr(end).starts_with(kAfterScheme))
    ++end;
  if (!line.substr(end).starts_with('\'') || line.substr(begin, end - begin).find(':') == line.npos)
    return end;
  constexpr std::size_t kLongestPassword = 200;
  const auto rest = line.substr(end, kLongestPassword);
  const auto sign = rest.substr(0, rest.find_first_of(" \t\"\\")).rfind('@');
  return sign == rest.npos ? end : run_end(line, end + sign, std::not_fn(between));
}

std::string mask_logins(std::string_view line) {
  std::string out;
  for (std::size_t at = 0; at < line.size();) {
    const auto end = login_word_end(line, at);
    const auto word = line.substr(at, end - at);
    const auto login = login_in(word, line.substr(0, at).ends_with(kAfterScheme));
    const auto before = login.empty() ? word.size() : static_cast<std::size_t>(login.data() - word.data());
    const auto gap = line.substr(end, line.substr(end).starts_with(kAfterScheme) ? kAfterScheme.size() : 1);
    out.append(word.substr(0, before)).append(login.empty() ? "" : masked);
    out.append(word.substr(before + login.size())).append(gap);
    at = end + gap.size();
  }
  return out;
}

/// Where that key of YAML or JSON next begins, from `at` on; npos if it does not occur.
std::size_t find_key(std::string_view text, std::string_view key, std::size_t at = 0) {
  for (at = text.find(key, at); at != text.npos; at = text.find(key, at + 1)) {
    const auto after = run_end(text, at + key.size(), between);
    if ((at == 0 || !of_name(text[at - 1])) && text.substr(after).starts_with(':')) break;
  }
  return at;
}

/// Whether the text has a key such as `name: DB_PASSWORD`, which makes the `value` beside it secret.
bool names_secret(std::string_view text) {
  constexpr std::string_view kKey = "name";
  const auto key = find_key(text, kKey);
  if (key == text.npos) return false;
  const auto begin = value_begin(text, key + kKey.size(), false);
  return is_secret_name(text.substr(begin, run_end(text, begin, std::not_fn(ends_value)) - begin));
}

/// Where the value that begins there ends within "{...}".
std::size_t inline_value_end(std::string_view line, std::size_t begin) {
  const auto before = line.substr(0, begin);
  const auto quote = opening_quote(trim(before.substr(before.rfind(':') + 1)));
  return std::min(quote.empty() ? line.find_first_of(",}", begin) : closing_quote(line, begin, quote),
                  line.size());
}

constexpr std::string_view kValueKey = "value";

/// Masks the values in "{name: DB_PASSWORD, value: x}", whatever the order of the keys.
std::string mask_inline_variables(std::string line) {
  constexpr std::size_t kWidest = 300;  // how far the name is searched on each side
  for (auto key = find_key(line, kValueKey); key != line.npos; key = find_key(line, kValueKey, key + 1)) {
    const std::string_view text = line;
    const auto begin = value_begin(text, key + kValueKey.size(), false);
    const auto end = inline_value_end(text, begin);
    const auto before = text.substr(key - std::min(key, kWidest), std::min(key, kWidest));
    const auto after = text.substr(end, kWidest);
    if (names_secret(before.substr(before.rfind('{') + 1)) ||
        names_secret(after.substr(0, after.find('}'))))
      line.replace(begin, end - begin, masked);
  }
  return line;
}

bool is_blank_or_comment(std::string_view line) {
  return trim(line).empty() || trim(line).starts_with('#');
}

/// Whether a later line of the same list item names a secret, as when `value` precedes `name`.
bool secret_name_follows(std::span<const std::string> lines) {
  const auto indent = content_begin(lines.front());
  for (const auto& line : lines.subspan(1)) {
    if (is_blank_or_comment(line) || content_begin(line) > indent) continue;
    return line.find_first_not_of(" \t") == indent && names_secret(line);
  }
  return false;
}

/// The secret flag that the line ends with, as an item of a list or before a backslash; else "".
std::string_view flag_at_end(std::string_view line) {
  // A sentence may end with a flag too, as in "add --token".
  if (const auto item = trim(line); !item.ends_with(',') && !item.ends_with('\\') &&
                                    item.find(' ', content_begin(item)) != item.npos)
    return {};
  line = line.substr(0, line.find_last_not_of(" \t\r\"',\\") + 1);
  const auto word = line.substr(line.find_last_of(" \t\"'[,") + 1);
  return is_secret_flag(word) ? word : std::string_view();
}

/// For the header of a table in TOML or INI, whether all its settings are secret.
std::optional<bool> is_secret_table(std::string_view line) {
  line = trim(line.substr(std::min(content_begin(line), line.size())));
  if (!line.starts_with('[') || !line.ends_with(']')) return std::nullopt;
  line = line.substr(0, line.find_last_not_of("]\"'") + 1);
  return hides_settings_below(line.substr(line.find_last_of("[.\"' ") + 1));
}

/// Remembers what a line says about those that follow it.
class LineMasker {
 public:
  /// Masks the first of the remaining lines. Returns nullopt for the lines of a private key that
  /// follow its first.
  std::optional<std::string> mask(std::span<const std::string> remaining) {
    const auto& line = remaining.front();
    if (const bool begins = begins_private_key(line); begins || in_key_) {
      in_key_ = line.find("-----END") == line.npos;
      return begins ? std::optional<std::string>(masked) : std::nullopt;
    }
    const auto flag = std::exchange(flag_, "");
    if (continues_value(line, open_) || is_argument(flag, line))
      return line.substr(0, content_begin(line)) + masked;
    in_secret_table_ = is_secret_table(line).value_or(in_secret_table_);
    if (const auto equals = line.find('='); in_secret_table_ && equals != line.npos) {
      value_end(line, std::string_view(line).substr(content_begin(line), 0),
                run_end(line, equals + 1, between), open_);
      return line.substr(0, equals + 1) + " " + masked;
    }
    auto clean = mask_words(mask_logins(mask_named(mask_inline_variables(line), open_)));
    if (is_secret_variable(remaining)) {
      const auto key = find_key(line, kValueKey);
      const auto key_end = key + kValueKey.size();
      value_end(line, std::string_view(line).substr(key, kValueKey.size()),
                value_begin(line, key_end, false), open_);
      clean = line.substr(0, line.find(':', key_end) + 1) + " " + masked;
    }
    if (!is_blank_or_comment(line)) after_name_ = names_secret(line);
    flag_ = flag_at_end(line);
    return clean;
  }

 private:
  static bool begins_private_key(const std::string& line) {
    return line.find("PRIVATE KEY-----") != line.npos && line.find("-----BEGIN") != line.npos;
  }

  /// Whether the first line is the `value` of a variable whose secret name has its own line.
  bool is_secret_variable(std::span<const std::string> remaining) const {
    const std::string_view line = remaining.front();
    const auto key = find_key(line, kValueKey);
    if (key == line.npos || line.substr(0, key).find_first_not_of(" \t+-#{\"'") != line.npos)
      return false;
    return after_name_ || secret_name_follows(remaining);
  }

  static bool is_argument(const std::string& flag, std::string_view line) {
    const auto begin = content_begin(line);
    if (flag.empty() || begin == line.npos || line.substr(0, begin).ends_with("--")) return false;
    const auto value = line.substr(run_end(line, begin, between));
    return !value.starts_with("--") && is_secret_value(flag, value);
  }

  OpenValue open_;
  std::string flag_;
  bool after_name_ = false, in_secret_table_ = false, in_key_ = false;
};

}  // namespace

std::string mask_text(std::string_view text) {
  const auto lines = split(text, '\n');
  std::vector<std::string> clean;
  LineMasker masker;
  for (std::span remaining(lines); !remaining.empty(); remaining = remaining.subspan(1))
    if (auto line = masker.mask(remaining)) clean.push_back(*std::move(line));
  return join(clean, "\n");
}

MaskedLines::MaskedLines(std::string_view before, std::string_view after) {
  for (const auto text : {before, after}) {
    const auto lines = split(text, '\n');
    LineMasker masker;
    for (std::span remaining(lines); !remaining.empty(); remaining = remaining.subspan(1)) {
      const auto& line = remaining.front();
      const auto clean = masker.mask(remaining).value_or(masked);
      if (clean == line || content_begin(line) == line.npos) continue;
      auto& shown = masked_.try_emplace(line, clean).first->second;
      if (shown != clean) shown = line.substr(0, content_begin(line)) + masked;
    }
  }
}

std::string MaskedLines::operator()(const std::string& line) const {
  const auto found = masked_.find(line);
  return found == masked_.end() ? line : found->second;
}

}  // namespace kcluster
