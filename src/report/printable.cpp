#include "report/printable.h"

#include "base/text.h"

namespace kcluster {
namespace {

/// Of one character in UTF-8. Strings compare by unsigned bytes.
bool is_terminal_command(std::string_view character) {
  return (character < " " && character != "\n" && character != "\t") ||
         (character >= "\x7f" && character <= "\xc2\x9f") ||
         (character.starts_with("\xe2\x80") && character.back() >= '\xaa' &&
          character.back() <= '\xae') ||
         (character.starts_with("\xe2\x81") && character.back() >= '\xa6' &&
          character.back() <= '\xa9');
}

}  // namespace

std::string printable(std::string_view text) {
  std::string kept;
  kept.reserve(text.size());
  while (!text.empty()) {
    const auto size = utf8_length(text);
    if (size == 0)
      kept += '?';
    else if (!is_terminal_command(text.substr(0, size)))
      kept += text.substr(0, size);
    text.remove_prefix(size == 0 ? 1 : size);
  }
  return kept;
}

}  // namespace kcluster
