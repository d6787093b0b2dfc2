#include <catch2/catch.hpp>

#include "base/shell.h"

using namespace kcluster;

TEST_CASE("a word gets quotes only where a shell would change it") {
  for (const std::string plain : {"/pods/kubernetes.io~projected", "ubuntu@cka-control", "a=b,c=d"})
    CHECK(shell_word(plain) == plain);
  for (const std::string special :
       {"", "~root", "=ls", "%self", "a=~/b", "a=b:~/c", "a b", "$HOME"})
    CHECK(shell_word(special) == "'" + special + "'");
}
