#pragma once
#include <string>
#include <vector>

#include "cli/cli11.h"
#include "cli/help/examples.h"

namespace kcluster {

/// A command as --help, completions, manual pages and the reference see it.
struct Outline {
  struct Option {
    std::vector<std::string> names;    ///< "-o", "--output"; none: an argument without a flag
    std::string word;                  ///< the name of the argument or the value ("FILE")
    std::string help;                  ///< as --help has it
    std::vector<std::string> choices;  ///< all words that are taken; empty: any
    bool value = false;                ///< a word follows it (always so for an argument)
    bool several = false;              ///< it may be given more than once, or with many words
    bool required = false;
    bool excludes_file = false;  ///< it is refused together with a Machines file
    bool operator==(const Option&) const = default;
  };
  struct Phase {
    std::string path, summary;  ///< "certs/ca"
    bool operator==(const Phase&) const = default;
  };
  std::string path;     ///< "kcluster etcd restore"
  std::string summary;  ///< in a line
  std::string group;    ///< the heading under which it is listed; empty: it is hidden
  bool runs_alone = true;      ///< false: it needs a subcommand
  bool inherits_flags = true;  ///< it takes the flags of the command above it
  std::vector<Example> examples;
  std::vector<Phase> phases;
  std::vector<Option> flags;
  std::vector<Option> arguments;
  std::vector<Outline> commands;  ///< below it; phases, too, behind a command called phase
};

/// The command with all that is below it.
Outline outline_of(const CLI::App& app);

/// A command and those of its flags that it does not share with one above it.
struct Place {
  const Outline* command = nullptr;
  std::vector<Outline::Option> flags;
};
/// Every command of the tree, from the top; each has the flags of those above it as well.
std::vector<Place> places_in(const Outline& top);

/// The commands below it that people type: no hidden ones, and no phases.
std::vector<const Outline*> listed_commands(const Outline& command);

/// "-o, --output FORMAT"; of an argument, "FILE".
std::string term_of(const Outline::Option& option);

/// "kcluster etcd verify FILE [flags]"; two lines if it runs both alone and with a subcommand.
std::vector<std::string> usage_lines(const Outline& command);

/// Its last word: "restore".
std::string_view name_of(const Outline& command);

}  // namespace kcluster
