#include "node/user_phases/named_programs.h"

#include <catch2/catch.hpp>

#include "base/text.h"

using namespace kcluster;

namespace {

std::string programs_in(const std::string& line) {
  return join(named_programs({"sh", "-c", line}), " ");
}

}  // namespace

TEST_CASE(
    "a script is found in quotes, behind an interpreter or a wrapper, and in any part of a line") {
  for (const auto* line :
       {"/opt/x.sh now", "'/opt/x.sh'", "\"/opt\"/x.sh", "bash /opt/x.sh /etc/a",
        "bash -e /opt/x.sh", "python3.11 /opt/x.sh", ". /opt/x.sh",
        "A=1 env B=/b timeout 5 /opt/x.sh", "true && /opt/x.sh", "echo $(/opt/x.sh)",
        "if /opt/x.sh; then true; fi", "bash -ec 'cd /tmp; /opt/x.sh'", "true\n/opt/x.sh"})
    CHECK(programs_in(line) == "/opt/x.sh");
  CHECK(join(named_programs({"/bin/bash", "/opt/x.sh"}), " ") == "/bin/bash /opt/x.sh");
}

TEST_CASE("a file that a command only reads or writes is no program") {
  for (const auto* line : {"echo a >> /tmp/log 2>&1", "cp /home/ana/a /tmp",
                           "python3 -m json.tool /tmp/a", "echo 'a; /tmp/b'", "true &> /tmp/log",
                           "echo $(date) /tmp/a", "echo `date` /tmp/a", "echo $(date)/tmp"})
    CHECK(programs_in(line).empty());
}
