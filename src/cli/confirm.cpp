#include "cli/confirm.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>

#include "base/error.h"
#include "base/text.h"

namespace kcluster {

void confirm(const std::string& question, const std::string& flag, const std::stop_token& stop) {
  fmt::print("{} [y/N]: ", question);
  std::fflush(stdout);
  // signals come as a stop, which does not end a read
  for (pollfd input{STDIN_FILENO, POLLIN, 0}; ::poll(&input, 1, 100) == 0;)
    if (stop.stop_requested()) throw Interrupted();
  std::string answer;
  std::getline(std::cin, answer);
  answer = lower(trim(answer));
  if (answer != "y" && answer != "yes")
    throw Error("aborted; nothing was changed", "answer y to proceed, or use " + flag);
}

}  // namespace kcluster
