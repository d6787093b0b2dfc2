#include "report/template_reader.h"

#include <algorithm>

#include "base/error.h"
#include "report/template.h"

namespace kcluster {
namespace {

constexpr std::string_view kEndsName = " \t\r\n.,[]{}()|$@=!<>:\"'`";
constexpr int kMostBrackets = 1000;  // bounds the parsers' recursion

}  // namespace

void template_fault(const std::string& what) {
  throw Error("invalid template in --output: " + what, "correct it; -o json shows the fields",
              Exit::usage);
}

std::string json_text(const Json& value, int indent) {
  return value.dump(indent, ' ', false, Json::error_handler_t::replace);
}

TemplateReader::TemplateReader(std::string_view text) : rest_(text) {
  if (std::ranges::count(text, '{') + std::ranges::count(text, '(') > kMostBrackets)
    template_fault("it has more than " + std::to_string(kMostBrackets) + " opening brackets");
}

char TemplateReader::next() {
  if (done()) template_fault("it ends too early");
  const char first = rest_.front();
  rest_.remove_prefix(1);
  return first;
}

bool TemplateReader::take(std::string_view mark) {
  if (!sees(mark)) return false;
  rest_.remove_prefix(mark.size());
  return true;
}

bool TemplateReader::take_word(std::string_view word) {
  auto ahead = *this;
  ahead.skip_blanks();
  if (ahead.name() != word) return false;
  *this = ahead;
  skip_blanks();
  return true;
}

void TemplateReader::expect(std::string_view mark) {
  skip_blanks();
  if (take(mark)) return;
  template_fault("expected " + std::string(mark) + " at " +
                 (done() ? "the end" : json_text(rest_.substr(0, 20))));
}

void TemplateReader::skip_blanks() {
  rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size()));
}

std::string TemplateReader::until(std::string_view mark) {
  std::string text(rest_.substr(0, rest_.find(mark)));
  rest_.remove_prefix(text.size());
  return text;
}

std::string TemplateReader::name() {
  std::string text;
  while (take("\\") || (!done() && kEndsName.find(rest_.front()) == std::string_view::npos))
    text += next();
  return text;
}

std::string TemplateReader::quoted() {
  constexpr std::string_view kWritten = "nrt\\\"'", kMeant = "\n\r\t\\\"'";
  const char quote = next();
  std::string text;
  for (char c = next(); c != quote; c = next()) {
    if (c == '\\' && quote != '`') {
      const auto at = kWritten.find(next());
      if (at == std::string_view::npos) template_fault("unknown escape in a string");
      c = kMeant[at];
    }
    text += c;
  }
  return text;
}

std::optional<Json> TemplateReader::literal() {
  skip_blanks();
  if (sees("\"") || sees("'") || sees("`")) return Json(quoted());
  if (take_word("true")) return Json(true);
  if (take_word("false")) return Json(false);
  const auto digits = rest_.substr(0, rest_.find_first_not_of("-0123456789."));
  auto number = parse_json(digits);
  if (!number.is_number()) return std::nullopt;
  rest_.remove_prefix(digits.size());
  return number;
}

bool holds(const Json& left, std::string_view relation, const Json& right) {
  if (relation == "==") return left == right;
  if (relation == "!=") return left != right;
  if (!(left.is_number() && right.is_number()) && !(left.is_string() && right.is_string()))
    template_fault(std::string("cannot compare ") + left.type_name() + " and " + right.type_name());
  if (left == right) return relation.ends_with('=');
  return relation.starts_with('<') == (left < right);
}

}  // namespace kcluster
