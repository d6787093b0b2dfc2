#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "http/http.h"

namespace kcluster {

/// As Remote::send_to_api().
using SendBatch = std::function<std::vector<Response>(const std::vector<Request>&)>;

/// A connection to a machine carries one call at a time. So the writes that threads send while it
/// is busy go together as the next call, and the machine sends them side by side. All else goes to
/// `single`. A write of a batch that gets no response throws Silence.
std::shared_ptr<Http> batching_api(std::shared_ptr<Http> single, SendBatch send_batch);

}  // namespace kcluster
