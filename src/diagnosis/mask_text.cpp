#include <algorithm>
#include <optional>

#include "base/text.h"
#include "diagnosis/mask.h"
#include "diagnosis/mask_words.h"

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
  return is_flag && at > name_end ? at : std::string_view::npos;
}

/// A secret value that goes on in the next lines.
struct OpenValue {
  std::string quote;                  ///< that closes it; "": none
  std::optional<std::size_t> indent;  ///< of the key of a block in YAML
};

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
  return (before.empty() || before == "-" || before == "#" || before == "export") &&
         !line.substr(name_begin).starts_with("--");
}

/// Where the value that begins there ends. `name` and `begin` are places in the line.
std::size_t value_end(std::string_view line, std::size_t name, std::size_t begin, OpenValue& open) {
  const auto before = line.substr(0, begin);
  // value_begin() has passed all blanks and quotes, also those within the value.
  const auto passed = trim(before.substr(before.find_last_not_of(" \t\"'\\") + 1));
  const auto quote = opening_quote(passed);
  const bool is_key = is_key_of_line(line, before.substr(0, name).ends_with('"') ? name - 1 : name);
  if (!quote.empty()) {
    if (passed.substr(quote.size()).starts_with(quote)) return begin;  // it is empty
    const auto end = closing_quote(line, begin, quote);
    if (end == line.npos && is_key) open.quote = quote;
    return std::min(end, line.size());
  }
  if (is_key && opens_block(line.substr(begin))) {
    open.indent = line.find_first_not_of(" \t-");
    return begin;
  }
  const auto word = run_end(line, begin, [](char c) { return !ends_value(c); });
  if (!is_key || !is_secret_value(line.substr(begin, word - begin)) || line[begin] == '{') return word;
  return line.find_last_not_of(" \t\r,") + 1;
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
    const auto begin = is_secret_name(name) ? value_begin(line, end, name.starts_with("--")) : line.npos;
    const auto finish = begin == line.npos ? end : std::max(begin, value_end(line, at, begin, open));
    out += name;
    at = finish;
    if (begin == line.npos) continue;
    const auto value = line.substr(begin, finish - begin);
    out += line.substr(end, begin - end);
    out += is_secret_value(value) ? masked : std::string(value);
  }
  return out;
}

/// Whether the line belongs to a value that began in an earlier one.
bool continues_value(std::string_view line, OpenValue& open) {
  const auto indent = line.find_first_not_of(" \t\r");
  if (indent == line.npos) return false;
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

/// https://user:password@host
std::string mask_user(std::string line) {
  for (auto at = line.find("://"); at != line.npos; at = line.find("://", at + 3)) {
    const auto end = line.find_first_of(" \t\"'/,", at + 3);
    const auto sign = line.rfind('@', end == line.npos ? line.size() : end);
    if (sign != line.npos && sign > at + 3) line.replace(at + 3, sign - at - 3, masked);
  }
  return line;
}

/// "- name: DB_PASSWORD" makes the next line's value secret.
std::string mask_value_line(const std::string& line) {
  const auto at = line.find("value:");
  return at == line.npos ? line : line.substr(0, at) + "value: " + masked;
}

bool names_secret(std::string_view line) {
  const auto at = line.find("name:");
  return at != line.npos && is_secret_name(trim(line.substr(at + 5)));
}

}  // namespace

std::string mask_text(std::string_view text) {
  std::vector<std::string> lines;
  bool in_key = false, after_name = false;
  OpenValue open;
  for (const auto& line : split(text, '\n')) {
    const bool begins =
        line.find("PRIVATE KEY-----") != line.npos && line.find("-----BEGIN") != line.npos;
    if (begins) lines.emplace_back(masked);
    in_key = in_key || begins;
    if (in_key) {
      in_key = line.find("-----END") == line.npos;
      continue;
    }
    if (continues_value(line, open)) {
      lines.push_back(line.substr(0, line.find_first_not_of(" \t")) + masked);
      continue;
    }
    auto clean = mask_user(mask_words(mask_named(line, open)));
    if (const auto key = line.find("value:"); after_name && key != line.npos)
      value_end(line, key, value_begin(line, line.find(':', key), false), open);
    lines.push_back(after_name ? mask_value_line(clean) : clean);
    after_name = names_secret(line);
  }
  return join(lines, "\n");
}

}  // namespace kcluster
