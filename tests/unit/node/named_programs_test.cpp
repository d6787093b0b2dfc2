#include "node/user_phases/named_programs.h"

#include <catch2/catch.hpp>

#include "base/text.h"
#include "host/memory_files.h"
#include "node/user_phases/program.h"

using namespace kcluster;

namespace {

std::string programs_of(const std::vector<std::string>& command) {
  std::vector<std::string> programs;
  for (const auto& each : named_paths(command))
    if (each.is_run) programs.push_back(each.path);
  return join(programs, " ");
}

std::string programs_in(const std::string& line) { return programs_of({"sh", "-c", line}); }

}  // namespace

TEST_CASE(
    "a script is found in quotes, behind an interpreter or a wrapper, and in any part of a line") {
  for (const auto* line :
       {"/opt/x.sh now", "'/opt/x.sh'", "\"/opt\"/x.sh", "bash /opt/x.sh /etc/a",
        "bash -e /opt/x.sh", "python3.11 /opt/x.sh", ". /opt/x.sh",
        "A=1 env B=/b timeout 5 /opt/x.sh", "true && /opt/x.sh", "echo $(/opt/x.sh)",
        "if /opt/x.sh; then true; fi", "bash -ec 'cd /tmp; /opt/x.sh'", "true\n/opt/x.sh"})
    CHECK(programs_in(line) == "/opt/x.sh");
  CHECK(programs_of({"/bin/bash", "/opt/x.sh"}) == "/bin/bash /opt/x.sh");
}

TEST_CASE("a file that a command only reads or writes is no program") {
  for (const auto* line : {"echo a >> /tmp/log 2>&1", "cp /home/ana/a /tmp",
                           "python3 -m json.tool /tmp/a", "echo 'a; /tmp/b'", "true &> /tmp/log",
                           "echo $(date) /tmp/a", "echo `date` /tmp/a", "echo $(date)/tmp"})
    CHECK(programs_in(line).empty());
}

TEST_CASE("a script that others can change is refused, however the command spells it") {
  MemoryFiles files;
  files.write("/opt/x.sh", "", {0777});
  files.write("/opt/plain.sh", "", {0666});
  files.write("/vagrant/app.yaml", "", {0777});
  const auto check = [&](const char* line) { require_trusted_program({"sh", "-c", line}, files); };
  for (const auto* line :
       {"bash -euo pipefail /opt/plain.sh", "sudo -u root /opt/x.sh", "flock /run/lock/x /opt/x.sh",
        "echo \"$(/opt/x.sh)\"", "A=\"`sh /opt/plain.sh`\" true", "setsid /opt/x.sh >/var/log/x &",
        "sudo -u root bash +x /opt/plain.sh", "su ana -c 'cd; /opt/x.sh'", "bash </opt/plain.sh",
        "find /srv -exec /opt/x.sh {} +", "tar --to-command=/opt/x.sh -xf a",
        "python3 -W ignore /opt/plain.sh", "flock /run/x -c 'sh /opt/plain.sh'",
        "eval '/opt/x.sh a'", "eval sh '/opt/plain.sh a'", "trap '/opt/x.sh now' EXIT",
        "trap -- 'cd; /opt/x.sh' 0", "watch -n 5 '/opt/x.sh a'", "env -S '/opt/x.sh a'"}) {
    INFO(line);
    CHECK_THROWS_WITH(check(line), Catch::Contains("others can change it"));
  }
  for (const auto* line :
       {"cat /opt/plain.sh", "kubectl apply -f /vagrant/app.yaml", "cp -r . /opt/plain.sh",
        "bash own.sh /opt/plain.sh", "trap 'rm /opt/plain.sh' EXIT", "eval cat /opt/plain.sh"}) {
    INFO(line);
    CHECK_NOTHROW(check(line));
  }
}
