#include "host/oom_score.h"

#include <fcntl.h>

#include "base/attempt.h"
#include "host/fault.h"
#include "host/fd.h"
#include "host/real_files.h"

namespace kcluster {
namespace {

constexpr const char* kOomScore = "/proc/self/oom_score_adj";

void set_oom_score(const std::string& score) {
  naming("write", kOomScore, [&] {
    const Fd file(checked(::open(kOomScore, O_WRONLY | O_CLOEXEC)));
    write_all(file.get(), score);
  });
}

}  // namespace

HighestOomScore::HighestOomScore() : before_(RealFiles().read(kOomScore).value_or("0")) {
  set_oom_score("1000");
}

HighestOomScore::~HighestOomScore() {
  attempt([this] { set_oom_score(before_); });
}

}  // namespace kcluster
