// Debian 12's archive of Expat salts its hash tables with arc4random_buf, which the C library of
// Ubuntu 22.04 lacks. static.cmake links that call to this function.
#include <sys/random.h>

#include <cstdlib>

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" void __wrap_arc4random_buf(void* buffer, std::size_t size) {
  if (::getentropy(buffer, size) != 0) std::abort();
}
