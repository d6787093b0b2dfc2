#include "pki/key_pool.h"

#include <catch2/catch.hpp>
#include <set>

namespace kcluster {

TEST_CASE("a pool gives each key once, whether it was ordered or not") {
  KeyPool pool(Algorithm::ecdsa_p256);
  std::set<std::string> keys;
  for (const std::size_t ordered : {0U, 5U, 2U}) {
    pool.order(ordered);
    for (int i = 0; i < 4; ++i) keys.insert(pool.take().public_pem());
  }
  CHECK(keys.size() == 12);
}

TEST_CASE("a pool does not finish the keys that nobody takes") {
  KeyPool pool(Algorithm::rsa_2048);
  pool.order(100000);  // hours of work
  CHECK_THAT(pool.take().pem().reveal(), Catch::Contains("RSA PRIVATE KEY"));
}

}  // namespace kcluster
