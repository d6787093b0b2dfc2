#include "plan/backup_timer_argument.h"

#include <iomanip>
#include <sstream>

namespace kcluster {

std::optional<std::string> backup_timer_argument(const std::string& service,
                                                 const std::string& after) {
  const auto quoted = " \"" + after + "\" ";
  const auto at = service.find(quoted);
  if (at == service.npos) return std::nullopt;
  std::string word;
  std::istringstream(service.substr(at + quoted.size())) >> std::quoted(word);
  return word;
}

}  // namespace kcluster
