#include "host/pause.h"

#include <condition_variable>
#include <mutex>

namespace kcluster {

bool pause_for(Millis span, const std::stop_token& stop) {
  std::mutex lock;
  std::unique_lock held(lock);
  return !std::condition_variable_any().wait_for(held, stop, span,
                                                 [&] { return stop.stop_requested(); });
}

}  // namespace kcluster
