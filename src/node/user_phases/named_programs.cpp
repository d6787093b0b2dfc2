#include "node/user_phases/named_programs.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "base/text.h"

namespace kcluster {
namespace {

using Words = std::vector<std::string>;

/// The next word that is no option, number or assignment is a program again.
constexpr std::string_view kWrappers[] = {"env",   "exec",    "sudo", "nice", "nohup", "timeout",
                                          "time",  "command", "if",   "then", "else",  "elif",
                                          "while", "until",   "do",   "!",    "{"};
constexpr std::string_view kShells[] = {"sh", "bash", "dash", "zsh", "ksh"};
constexpr std::string_view kInterpreters[] = {".", "source", "perl", "ruby", "node", "php"};
/// Like a shell, they run the line behind their -c.
constexpr std::string_view kLineRunners[] = {"su", "runuser", "flock", "script"};
/// They join their arguments, and run the result as a line.
constexpr std::string_view kEvaluators[] = {"eval", "trap", "watch"};
constexpr int kDeepestShell = 8;

/// The simple commands of a shell line, without their quotes.
std::vector<Words> commands_in(std::string_view line) {
  std::vector<Words> commands(1);
  std::string word;
  bool is_substituting = false;  // between backquotes
  const auto end_word = [&] {
    if (!word.empty()) commands.back().push_back(std::exchange(word, ""));
  };
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    if (c == '\'' || c == '"') {
      const auto end = std::min(line.find(c, at + 1), line.size());
      word += line.substr(at + 1, end - at - 1);
      at = end;
    } else if (c == '\\' && at + 1 < line.size()) {
      if (line[++at] != '\n') word += line[at];
    } else if (c == ' ' || c == '\t') {
      end_word();
    } else if (c == ')' || (c == '`' && is_substituting)) {
      is_substituting = false;
      end_word();
      commands.push_back({"echo"});  // what follows are arguments of the outer command
    } else if (std::string_view(";|&(`\n").find(c) != std::string_view::npos) {
      is_substituting = is_substituting || c == '`';
      end_word();
      commands.emplace_back();
    } else {
      word += c;
    }
  }
  end_word();
  return commands;
}

bool precedes_program(const std::string& word) {
  return word.empty() || word.starts_with('-') || (word[0] >= '0' && word[0] <= '9') ||
         (!word.starts_with('/') && word.find('=') != std::string::npos);
}

bool is_interpreter(const std::string& name) {
  return std::ranges::count(kShells, name) > 0 || std::ranges::count(kInterpreters, name) > 0 ||
         name.starts_with("python");
}

std::string name_of(const std::string& program) { return program.substr(program.rfind('/') + 1); }

/// The script among an interpreter's arguments; "": it has none, or runs a line or a module.
std::string script_in(const std::string& interpreter, std::span<const std::string> arguments) {
  const bool is_shell = std::ranges::count(kShells, interpreter) > 0;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const auto& word = arguments[i];
    if (word == "<") continue;
    if (!word.starts_with('-') && !word.starts_with('+'))
      return word.substr(word.starts_with('<') ? 1 : 0);
    if (word.starts_with("--")) continue;
    if (word.ends_with('c') || (!is_shell && (word == "-m" || word.ends_with('e')))) break;
    if (is_shell ? lower(word).ends_with('o') : (word == "-W" || word == "-X" || word == "-I")) ++i;
  }
  return "";
}

/// Wrappers are too many, and their options too varied, to say which word is their program.
class CommandReader {
 public:
  void read(std::span<const std::string> words, int depth) {
    bool expects_program = true, takes_line = false;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const auto& word = words[i];
      const auto name = name_of(word);
      const bool is_line = i > 0 && ((takes_line && is_line_option(words[i - 1])) ||
                                     (expects_program && words[i - 1] == "-S"));  // of env
      if (is_line || word.find("$(") != word.npos || word.find('`') != word.npos) {
        read_line(word, is_line, depth);
        continue;
      }
      const bool is_program = expects_program && !precedes_program(word);
      if (is_program) expects_program = std::ranges::count(kWrappers, name) > 0;
      if (is_program && std::ranges::count(kEvaluators, name) > 0)
        read_line(join(Words(words.begin() + std::ptrdiff_t(i) + 1, words.end()), " "), true,
                  depth);
      if (const auto path = word.substr(word.starts_with('/') ? 0 : word.find('=') + 1);
          path.starts_with('/'))
        add(path, is_program);
      // "." and "node" are also what many commands take as an argument.
      if (is_interpreter(name) &&
          (is_program || (name != "." && name != "source" && name != "node")))
        if (const auto script = script_in(name, words.subspan(i + 1)); script.starts_with('/'))
          add(script, true);
      takes_line |= std::ranges::count(kShells, name) + std::ranges::count(kLineRunners, name) > 0;
    }
  }

  std::vector<NamedPath> found;

 private:
  static bool is_line_option(const std::string& word) {
    return word == "--command" ||
           (word.starts_with('-') && !word.starts_with("--") && word.ends_with('c'));
  }

  /// What is no line is an argument with a substitution in it.
  void read_line(const std::string& text, bool is_line, int depth) {
    if (depth == kDeepestShell) return;
    auto commands = commands_in(text);
    if (!is_line) commands.front().insert(commands.front().begin(), "echo");
    for (const auto& each : commands) read(each, depth + 1);
  }

  void add(const std::string& path, bool is_run) {
    const auto known = std::ranges::find(found, path, &NamedPath::path);
    if (known == found.end())
      found.push_back({path, is_run});
    else
      known->is_run |= is_run;
  }
};

/// The first command after a script's comments and `set` lines, without its assignments.
Words first_command(std::string_view line) {
  for (line = trim(line); line.starts_with('#');)
    line = trim(line.substr(std::min(line.find('\n'), line.size())));
  if (line.find("()") != std::string_view::npos) return {};  // it defines a function
  for (auto words : commands_in(line)) {
    if (words.empty() || words.front() == "set") continue;
    while (!words.empty() && words.front().find('=') != std::string::npos &&
           !words.front().starts_with("PATH="))
      words.erase(words.begin());
    return words;
  }
  return {};
}

/// It is no option, and the shell takes it as it stands.
bool is_literal(const std::string& word) {
  return !word.starts_with('-') && word.find_first_of("$`~*?[{<>=#") == std::string::npos;
}

}  // namespace

std::vector<FirstProgram> first_programs(const std::vector<std::string>& command) {
  const bool is_line = command.size() == 3 && command[0] == "sh" && command[1] == "-c";
  std::vector<FirstProgram> found;
  bool is_script = false;
  for (const auto& word : is_line ? first_command(command[2]) : command) {
    if (!is_literal(word)) break;
    if (!found.empty() && !is_script && precedes_program(word)) continue;  // as in `timeout 5`
    // A wrapper may have a PATH of its own, and so has `.` for its script.
    const bool is_path = word.find('/') != std::string::npos;
    if (!is_path && !found.empty() && (!is_script || found.back().name == ".")) break;
    found.push_back({word, is_script});
    const auto name = word.substr(word.rfind('/') + 1);
    if (is_script || (!is_interpreter(name) && std::ranges::count(kWrappers, name) == 0)) break;
    is_script = is_interpreter(name);
  }
  return found;
}

std::vector<NamedPath> named_paths(const std::vector<std::string>& command) {
  CommandReader reader;
  reader.read(command, 0);
  return std::move(reader.found);
}

}  // namespace kcluster
