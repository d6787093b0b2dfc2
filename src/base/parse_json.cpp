#include <fmt/format.h>

#include <vector>

#include "base/error.h"
#include "base/json.h"

namespace kcluster {
namespace {

struct JsonShape {
  std::size_t values = 1;
  std::vector<std::string_view> too_deep;  ///< the outermost parts beyond kDeepestJson
};

/// Only counts; the parser judges the syntax.
JsonShape shape_of(std::string_view text) {
  JsonShape shape;
  std::size_t depth = 0;
  const char* const end = text.data() + text.size();
  for (const char* at = text.data(); at < end && shape.values <= kMostJsonValues; ++at) {
    if (*at == '"') {
      while (++at < end && *at != '"')
        if (*at == '\\' && at + 1 < end) ++at;
      if (at == end) break;
    } else if (*at == ',') {
      ++shape.values;
    } else if (*at == '[' || *at == '{') {
      ++shape.values;
      if (++depth == kDeepestJson + 1) shape.too_deep.emplace_back(at, end);
    } else if ((*at == ']' || *at == '}') && depth > 0 && depth-- == kDeepestJson + 1) {
      shape.too_deep.back() = {shape.too_deep.back().data(), at + 1};
    }
  }
  return shape;
}

}  // namespace

Json parse_json(std::string_view text, TooDeep too_deep) {
  const auto shape = shape_of(text);
  if (shape.values > kMostJsonValues || (!shape.too_deep.empty() && too_deep == TooDeep::refused))
    return Json(Json::value_t::discarded);
  const char* rest = text.data();
  const char* const end = rest + text.size();
  if (shape.too_deep.empty()) return Json::parse(rest, end, nullptr, false);
  std::string shallow;
  for (const auto part : shape.too_deep) {
    shallow.append(rest, part.data()).append("null");
    rest = part.data() + part.size();
  }
  return Json::parse(shallow.append(rest, end), nullptr, false);
}

Json require_json(std::string_view text, std::string_view source) {
  auto root = parse_json(text);
  if (!root.is_discarded()) return root;
  throw Error(fmt::format("{} is not JSON of at most {} levels and {} values", source, kDeepestJson,
                          kMostJsonValues));
}

}  // namespace kcluster
