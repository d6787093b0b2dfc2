#include <openssl/crypto.h>
#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <cstdlib>

namespace {

bool report_at_exit = false;

// Runs after every exit handler, as a thread of gRPC may.
[[gnu::destructor]] void exit_by_state_of_openssl() {
  if (report_at_exit) ::_exit(OPENSSL_init_crypto(OPENSSL_INIT_ADD_ALL_DIGESTS, nullptr) ? 0 : 1);
}

}  // namespace

TEST_CASE("a program with gRPC channels can still use OpenSSL while it exits") {
  const auto child = ::fork();
  if (child == 0) {
    report_at_exit = OPENSSL_init_crypto(OPENSSL_INIT_ADD_ALL_DIGESTS, nullptr) == 1;
    std::exit(2);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  CHECK(status == 0);
}
