#include "machines/transport/protocol.h"

#include <utility>

#include "base/text.h"

namespace kcluster {

std::string error_file_text(Error error) {
  if (error.can_be_ignored) error.remedy = kIgnoreInFile;
  const auto remedy = std::exchange(error.remedy, "");
  const auto text = render(error);
  return std::string(trim(std::string_view(text).substr(text.find(' ')))) + '\0' + remedy;
}

Ending ending_of(Outcome outcome, const std::string& error_file) {
  Ending ending{outcome.exit, std::move(outcome.out), std::move(outcome.err)};
  if (const auto parts = split(error_file, '\0'); parts.size() == 2 && ending.exit != 0) {
    ending.error = parts.front();
    ending.remedy = parts.back();
  }
  return ending;
}

}  // namespace kcluster
