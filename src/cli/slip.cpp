#include "cli/slip.h"

#include <CLI/App.hpp>
#include <fmt/format.h>

#include <algorithm>

#include "base/file_names.h"
#include "base/text.h"
#include "cli/help/value_names.h"
#include "kubernetes/versions.h"
#include "base/shell.h"

namespace kcluster {
namespace {

/// The innermost command that was named: its flags were meant.
const CLI::App& named(const CLI::App& app) {
  const auto below = app.get_subcommands();
  return below.empty() ? app : named(*below.front());
}

std::string full_name(const CLI::App& app) {
  const auto* parent = app.get_parent();
  return parent ? full_name(*parent) + " " + app.get_name() : app.get_name();
}

/// Flags of the command and of those around it.
std::vector<std::string> flags(const CLI::App* app) {
  std::vector<std::string> known;
  if (!app->get_parent()) known.emplace_back("--version");  // handled before the parser runs
  for (; app; app = app->get_parent())
    for (const auto* option : app->get_options())
      for (const auto& name : option->get_lnames()) known.push_back("--" + name);
  return known;
}

std::vector<std::string> commands(const CLI::App& app) {
  std::vector<std::string> known;
  for (const auto* below : app.get_subcommands([](const CLI::App*) { return true; }))
    known.push_back(below->get_name());
  return known;
}

/// The first word that fits nowhere; a flag before what may have been its value.
std::optional<std::string> stray(const CLI::App& app) {
  const auto words = app.remaining(true);
  for (const auto& word : words)
    if (word.rfind("-", 0) == 0) return word.substr(0, word.find('='));
  return words.empty() ? std::nullopt : std::optional(words.front());
}

/// What people type who know etcdctl, kubectl or similar tools. The first match counts.
struct Habit {
  std::string_view typed, command;
};
constexpr Habit kHabits[] = {
    {"snapshot restore", "etcd restore"},
    {"snapshot status", "etcd verify"},
    {"snapshot save", "etcd backup"},
    {"etcd snapshot", "etcd backup"},
    {"etcd member remove", "etcd remove-member"},
    {"etcd member", "etcd members"},
    {"etcd endpoint", "etcd status"},
    {"create cluster", "apply"},
    {"config init", "config generate"},
    {"config create", "config generate"},
};

/// The same for a first word that is no command.
constexpr Habit kVerbs[] = {
    {"create", "apply --file FILE"},  {"up", "apply --file FILE"},
    {"install", "apply --file FILE"}, {"destroy", "reset --file FILE"},
    {"down", "reset --file FILE"},    {"delete", "reset --file FILE"},
    {"delete", "node remove NAME"},   {"uninstall", "reset"},
};

void add_commands_named(const std::string& name, const Outline& command,
                        std::vector<std::string>& found) {
  for (const auto* below : listed_commands(command)) {
    if (name_of(*below) == name) found.push_back(below->path);
    else add_commands_named(name, *below, found);
  }
}

/// For words that are a command elsewhere. They go first, since its flags are unknown here too.
std::optional<Error> misplaced_command(const CLI::App& app, std::span<const std::string> typed,
                                       const Outline& program) {
  const auto refusal = [&](std::string_view words, const std::vector<std::string>& meant) {
    return Error(fmt::format("{} has no command {}", app.get_name(), words),
                 fmt::format("did you mean `{}`?", join(meant, "` or `")), Exit::usage);
  };
  const auto line = " " + join(typed, " ") + " ";
  for (const auto& habit : kHabits)
    if (line.find(fmt::format(" {} ", habit.typed)) != std::string::npos)
      return refusal(habit.typed, {fmt::format("{} {}", app.get_name(), habit.command)});
  const auto first = app.remaining(true).front();
  std::vector<std::string> found;
  if (!app.get_subcommands().empty()) return std::nullopt;
  for (const auto& verb : kVerbs)
    if (verb.typed == first) found.push_back(fmt::format("{} {}", app.get_name(), verb.command));
  add_commands_named(first, program, found);
  return found.empty() ? std::nullopt : std::optional(refusal(first, found));
}

/// For a YAML file that was given without a flag: the flags that the command could take it with.
std::optional<std::string> with_missing_flag(const CLI::App& command, const std::string& word) {
  if (!has_yaml_extension(word)) return std::nullopt;
  std::vector<std::string> meant;
  const CLI::Option* previous = nullptr;  // both names may belong to one option
  for (const auto* name : {"--file", "--config"}) {
    const auto* option = command.get_option_no_throw(name);
    if (option && option != previous && option->count() == 0)
      meant.push_back(fmt::format("`{} {}`", name, word));
    previous = option;
  }
  return meant.empty() ? std::nullopt : std::optional(join(meant, " or "));
}

/// The file that follows -f or --file, if the command has no --file.
std::optional<std::string> unwanted_file(const CLI::App& command, std::span<const std::string> typed) {
  for (const auto* above = &command; above; above = above->get_parent())
    if (above->get_option_no_throw("--file") != nullptr) return std::nullopt;
  for (auto word = typed.begin(); word != typed.end(); ++word) {
    if (word->starts_with("--file=")) return word->substr(word->find('=') + 1);
    const auto next = word + 1 == typed.end() ? "FILE" : word[1];
    if (*word == "--file" || (*word == "-f" && has_yaml_extension(next))) return next;
  }
  return std::nullopt;
}

/// What to run instead. nullopt: the command has nothing to do with a cluster's machines.
std::optional<std::string> instead_of_file(const CLI::App& command, const std::string& file) {
  const auto name = full_name(command);
  const auto words = split(name, ' ');
  constexpr std::string_view kLocal[] = {"config", "completion", "bundle", "man", "version"};
  if (words.size() < 2 || std::ranges::count(kLocal, words[1]) > 0) return std::nullopt;
  const auto flag = "--file " + shell_word(file);
  const auto apply = "run `kcluster apply " + flag;
  const std::string config = command.get_option_no_throw("--config") == nullptr
                                 ? ""
                                 : "; a kubeadm configuration goes with --config";
  if (words[1] == "upgrade") return "set kubernetesVersion in the file, and " + apply + "`" + config;
  if (words[1] == "reconfigure") return "change the file, and " + apply + "`" + config;
  if (words[1] == "init" || words[1] == "join") return apply + "`" + config;
  if (words[1] == "preflight") return apply + " --dry-run`" + config;
  if (words[1] == "node") return "remove the machine from the file, and " + apply + " --prune`";
  constexpr std::string_view kAnyNode[] = {"recover", "pod-network", "api-balancer"};
  return fmt::format("run it on {}, or from here: `kcluster exec {} --only NAME -- {} …`",
                     std::ranges::count(kAnyNode, words[1]) > 0 ? "the node" : "a control plane",
                     flag, name);
}

/// For a version that was given to `upgrade` itself: the subcommands that take one.
std::optional<std::string> with_missing_command(const CLI::App& command, const std::string& word) {
  if (command.get_name() != "upgrade" || !Version::parse(word)) return std::nullopt;
  return fmt::format("`{0} plan {1}` or `{0} apply {1}`", full_name(command), word);
}

/// The one name that begins with that word, or else the one that is spelled most like it.
std::optional<std::string> name_meant(const std::string& word, std::span<const std::string> names) {
  const auto completes = [&](const std::string& name) { return name.starts_with(word); };
  if (std::ranges::count_if(names, completes) == 1) return *std::ranges::find_if(names, completes);
  return did_you_mean(word, names);
}

const CLI::Option* missing_argument(const CLI::App& command) {
  for (const auto* option : command.get_options())
    if (!option->nonpositional() && option->get_required() && option->count() == 0) return option;
  return nullptr;
}

/// For a command line whose words are all known. It rewords what CLI11 says of a missing one.
Error parse_error(const CLI::App& command, const CLI::ParseError& fault, std::string remedy) {
  std::string text = fault.what();
  if (fault.get_name() == "RequiredError" && command.get_require_subcommand_min() > 0) {
    text = full_name(command) + " needs a subcommand";
    if (command.get_parent()) remedy = "add one of these: " + join(commands(command), ", ");
  } else if (const auto* missing = missing_argument(command);
             missing && fault.get_name() == "RequiredError") {
    text = fmt::format("{} needs the argument {} ({})", full_name(command),
                       upper_case(missing->get_name(true)), missing->get_description());
  } else if (fault.get_name() == "ArgumentMismatch" && text.ends_with(" missing")) {
    text = text.substr(0, text.find(':')) + " needs a value";
  }
  return Error(text, remedy, Exit::usage);
}

}  // namespace

Error slip_of(const CLI::App& app, const CLI::ParseError& fault, std::span<const std::string> typed,
              const Outline& program) {
  const auto& command = named(app);
  std::string remedy = fmt::format("see `{} --help`", full_name(command));
  if (const auto file = unwanted_file(command, typed); file && command.get_require_subcommand_min() == 0)
    if (const auto instead = instead_of_file(command, *file))
      return Error(full_name(command) + " takes no Machines file", *instead, Exit::usage);
  const auto word = stray(app);
  if (!word) return parse_error(command, fault, remedy);
  if (auto misplaced = misplaced_command(app, typed, program)) return *misplaced;
  const bool flag = word->rfind("-", 0) == 0;
  auto near = name_meant(*word, flag ? flags(&command) : commands(command));
  if (*word == "-V" && !command.get_parent()) near = "--version";
  if (!near && !flag) near = with_missing_flag(command, *word);
  if (!near) near = with_missing_command(command, *word);
  if (near) remedy = fmt::format("did you mean {}?", *near);
  return Error(fmt::format("{} has no {} {}", full_name(command),
                           flag                        ? "flag"
                           : commands(command).empty() ? "argument"
                                                       : "command",
                           *word),
               remedy, Exit::usage);
}

}  // namespace kcluster
