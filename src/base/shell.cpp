#include "base/shell.h"

namespace kcluster {

std::string shell_quoted(std::string_view word) {
  std::string quoted = "'";
  for (const char letter : word)
    if (letter == '\'')
      quoted += "'\\''";
    else
      quoted += letter;
  return quoted + "'";
}

std::string shell_word(std::string_view word) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:+@%,=~";
  // bash, zsh or fish would expand it
  const bool expands = word.find_first_of("~=%") == 0 || word.find("=~") != word.npos ||
                       word.find(":~") != word.npos;
  const bool plain = !word.empty() && word.find_first_not_of(kPlain) == word.npos && !expands;
  return plain ? std::string(word) : shell_quoted(word);
}

}  // namespace kcluster
