#include "report/printable.h"

#include <algorithm>

namespace kcluster {

std::string printable(std::string text) {
  std::erase_if(text,
                [](unsigned char c) { return (c < ' ' && c != '\n' && c != '\t') || c == 0x7f; });
  return text;
}

}  // namespace kcluster
