#include <catch2/catch.hpp>

#include "base/attempt.h"
#include "base/text.h"
#include "host/real_clock.h"
#include "host/real_files.h"
#include "host/real_system.h"
#include "node/user_phases/program.h"
#include "node/user_phases/unusable_program.h"
#include "tests/support/temp_folder.h"

namespace kcluster {
namespace {

using Catch::Contains;

/// A hook that really runs, in a directory of its own.
struct RealHook {
  TempFolder directory;
  Interrupt interrupt;
  RealFiles files{"/"};
  RealSystem system{interrupt};
  RealClock clock{interrupt};
  Report report;
  Ports ports{files, system, clock, report, {}, {}, {}, {}, {}};
  UserProgram hook{"mine", "", {}, {}};

  /// Its error; "": it has succeeded.
  std::string run(const std::string& line) {
    hook.run = {"sh", "-c", line};
    return attempt([&] { run_user_program(hook, ProgramAction::run, {}, ports, directory.path()); })
        .why;
  }

  /// Whether the process whose ID is in that file has ended, or does so soon.
  bool ends(const std::string& name) const {
    const std::string pid(trim(files.read(directory.path() / name).value()));
    const auto runs = [&]() -> std::optional<std::string> {
      const auto stat = system.ask({"cat", "/proc/" + pid + "/stat"}).out;
      if (stat.empty() || stat.find(") Z ") != std::string::npos) return std::nullopt;
      return "it runs";
    };
    return static_cast<bool>(attempt([&] { clock.await("its end", Seconds(2), runs); }));
  }

  std::string fault_of(const std::string& line) {
    hook.run = {"sh", "-c", line};
    return unusable_program(hook, directory.path(), ports).value_or(Finding()).what;
  }
};

}  // namespace

TEST_CASE_METHOD(RealHook, "a program's own exit code 124 is a failure, and is retried") {
  CHECK(run("exit 124") == "mine failed with exit code 124");
  hook.retry = true;
  CHECK(run("[ -e tried ] || { touch tried; timeout 0.1 sleep 9; }").empty());
}

TEST_CASE_METHOD(RealHook, "a timeout ends all that the program has started") {
  hook.timeout = Seconds(2);
  CHECK(run("setsid sleep 30 & echo $! >daemon; (trap '' TERM; exec sleep 30) & echo $! >stubborn; "
            "echo began; sleep 30") == "mine timed out after 2s:\n    began");
  CHECK(ends("daemon"));
  CHECK(ends("stubborn"));
}

TEST_CASE_METHOD(RealHook, "a program that succeeds keeps its daemon") {
  CHECK(run("setsid sleep 30 & echo $! >daemon").empty());
  CHECK_FALSE(ends("daemon"));
  run("kill $(cat daemon)");
}

TEST_CASE_METHOD(RealHook, "a program that cannot start is reported in the shell's words") {
  hook.run = {"kcluster-no-such-program"};
  CHECK_THROWS_WITH(run_user_program(hook, ProgramAction::run, {}, ports),
                    Contains("exit code 127") && Contains("kcluster-no-such-program"));
}

TEST_CASE_METHOD(RealHook,
                 "a script with Windows line ends is named for that, before and in a run") {
  files.write(directory.path() / "balancer", "#!/bin/sh\r\nexit 0\r\n", {0755});
  CHECK_THAT(fault_of("./balancer off"), Contains("has Windows line ends"));
  CHECK_THAT(run("./balancer off"), Contains("has Windows line ends"));
  CHECK(run(split(convert_line_ends(directory.path() / "balancer"), '`').at(1)).empty());
  CHECK(run("./balancer off").empty());
}

TEST_CASE_METHOD(RealHook, "the reason at the end of a progress bar is shown") {
  CHECK_THAT(run("seq -s '%\r' 500 | tr -d '\n'; echo ' no space'; false"),
             Catch::EndsWith("500 no space"));
}

TEST_CASE_METHOD(RealHook, "a hook's program is missed in any form, and so is that of its undo") {
  for (const auto* line : {"./balancr enable \"$KCLUSTER_NODE\"", "A=1 ./balancr | tee log",
                           "#!/bin/sh\n# it's ours\nset -eu\n./balancr", "bash balancr now",
                           "timeout 5 ./balancr", "until ./balancr; do sleep 1; done"})
    CHECK(fault_of(line) ==
          "it runs " + (directory.path() / "balancr").string() + ", which does not exist");
  CHECK(fault_of("kubctl get nodes") == "it runs kubctl, which is not in your PATH");
  files.write(directory.path() / "balancer", "", {0644});
  CHECK_THAT(fault_of("./balancer"), Contains("not executable"));
  hook.undo = {"/opt/kcluster-no-such-program"};
  CHECK_THAT(fault_of("true"), Contains("its undo runs /opt/kcluster-no-such-program"));
}

TEST_CASE_METHOD(RealHook, "a hook that can start is not refused, and the check does not run it") {
  files.write(directory.path() / "balancer", "#!/bin/sh\ntouch ran\n", {0755});
  files.write(directory.path() / "script", "touch ran\n", {0644});
  for (const auto* line :
       {"./balancer", "sh script", ". ./script", "cd sub && ./later", "for a in b; do c; done",
        "$TOOLS/x", "~/bin/x", "PATH=/opt/bin x", "f() { true; }; f", "[ -e x ] || y",
        "env -C /opt ./x", "bash -c 'x'", "(cd /opt; ./x)", "A=$(date) true", "exit 0"}) {
    INFO(line);
    CHECK(fault_of(line).empty());
  }
  CHECK_FALSE(files.look(directory.path() / "ran"));
}

}  // namespace kcluster
