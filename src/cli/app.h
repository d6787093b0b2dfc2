#pragma once
#include "cli/help/outline.h"

namespace kcluster {

/// The whole program: reads the command line, runs one command, renders what failed. Returns the
/// exit status (base/error.h, Exit).
int run_app(int argc, char** argv);

/// Parses the words after the program's name and runs nothing. Returns the command that they
/// choose, such as "kcluster etcd backup". Throws Error (exit usage).
std::string chosen_command(std::vector<std::string> words);

/// All commands with all their flags, for completions and manual pages.
Outline whole_program();

class CommandHost;
/// Runs the command line on that host. Throws its Error instead of printing it.
void run_command(std::vector<std::string> words, CommandHost& host);

}  // namespace kcluster
