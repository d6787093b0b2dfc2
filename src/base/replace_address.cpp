#include "base/replace_address.h"

#include <cctype>

namespace kcluster {

std::string replace_address(std::string text, const std::string& from, const std::string& to) {
  if (from.empty()) return text;
  const char separator = from.find(':') == from.npos ? '.' : ':';
  const auto continues = [&](std::size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) || text[at] == separator);
  };
  for (auto at = text.find(from); at != text.npos; at = text.find(from, at + 1))
    if (!(at > 0 && continues(at - 1)) && !continues(at + from.size()))
      text.replace(at, from.size(), to);
  return text;
}

}  // namespace kcluster
