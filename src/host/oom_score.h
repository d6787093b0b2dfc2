#pragma once
#include <string>

namespace kcluster {

/// While it lives, this process is the first that the kernel kills when memory runs out. Programs
/// that are started meanwhile inherit that. Throws Error if the kernel refuses.
class HighestOomScore {
 public:
  HighestOomScore();
  HighestOomScore(const HighestOomScore&) = delete;
  HighestOomScore& operator=(const HighestOomScore&) = delete;
  ~HighestOomScore();

 private:
  std::string before_;
};

}  // namespace kcluster
