#include "cli/help/manual.h"

#include <fmt/format.h>
#include <CLI/App.hpp>

#include <algorithm>

#include "base/text.h"
#include "cli/app.h"
#include "cli/build_info.h"
#include "cli/help/reference.h"
#include "cli/help/value_names.h"
#include "cli/local_runner.h"
#include "cli/session.h"
#include "host/output_file.h"
#include "node/reach.h"

namespace kcluster {
namespace {

constexpr const char* kExitStatus = R"(.SH EXIT STATUS
.TP
0
success
.TP
1
failure
.TP
2
preflight checks failed
.TP
3
invalid command line or configuration
.TP
130
interrupted
)";

/// Text that roff takes literally: no command at a line's start, no escape, real hyphens.
std::string literal(std::string_view text) {
  std::string made;
  for (const char letter : text)
    if (letter == '\\')
      made += "\\e";
    else if (letter == '-')
      made += "\\-";
    else
      made += letter;
  const bool control = !made.empty() && (made.front() == '.' || made.front() == '\'');
  return control ? "\\&" + made : made;
}

std::string page_of(const Outline& command) {
  std::string name = command.path;
  std::replace(name.begin(), name.end(), ' ', '-');
  return name;
}

std::string value_word(const Outline::Option& option) {
  return option.choices.empty() || option.choices.size() > 4 ? option.word
                                                             : join(option.choices, "|");
}

std::string synopsis(const Outline& command) {
  auto lines = usage_lines(command);
  for (auto& line : lines)
    line = "\\fB" + literal(command.path) + "\\fP" + literal(line.substr(command.path.size()));
  return join(lines, "\n.br\n") + "\n";
}

std::string item(const std::string& term, const std::string& text) {
  return ".TP\n" + term + "\n" + literal(text) + "\n";
}

std::string flag_item(const Outline::Option& flag) {
  std::string term;
  for (const auto& name : flag.names)
    term += (term.empty() ? "\\fB" : ", \\fB") + literal(name) + "\\fP";
  if (flag.value) term += " \\fI" + literal(value_word(flag)) + "\\fP";
  return item(term, flag.help);
}

std::string options(const Outline& command) {
  std::string text;
  for (const auto& argument : command.arguments)
    text += item("\\fI" + literal(argument.word) + "\\fP", argument.help);
  for (const auto& flag : command.flags) text += flag_item(flag);
  return text;
}

std::string example_block(const Outline& command) {
  if (command.examples.empty()) return "";
  return ".nf\n" + literal(examples_text(command.examples, 0, 72)) + ".fi\n";
}

/// The phases are told once, by the command that runs them all.
std::string below(const Outline& command, const std::vector<Outline::Option>& told) {
  if (name_of(command) == "phase") return "";
  std::string text;
  for (const auto& made : command.commands) {
    Outline shown = made;
    std::erase_if(shown.flags, [&](const auto& flag) {
      return std::find(told.begin(), told.end(), flag) != told.end();
    });
    text += ".SS " + literal(made.path) + "\n" + synopsis(made) + ".PP\n" + literal(made.summary) +
            "\n" + options(shown);
    if (const auto block = example_block(made); !block.empty()) text += ".PP\n" + block;
    text += below(made, told);
  }
  return text;
}

std::string phases(const Outline& command) {
  for (const auto& made : command.commands) {
    if (name_of(made) != "phase") continue;
    std::string text = ".SH PHASES\n";
    for (const auto& group : made.commands) {
      text += item("\\fB" + literal(name_of(group)) + "\\fP", group.summary);
      for (const auto& row : group.commands)
        text += item(fmt::format("\\fB{}/{}\\fP", literal(name_of(group)), literal(name_of(row))),
                     row.summary);
    }
    return text;
  }
  return "";
}

std::string head(const Outline& command, const std::string& date) {
  const auto name = page_of(command);
  return fmt::format(
      ".TH {} 1 \"{}\" \"kcluster {}\" \"User Commands\"\n.SH NAME\n{} \\- {}\n.SH SYNOPSIS\n{}",
      upper_case(name), date, KCLUSTER_VERSION, literal(name), literal(command.summary),
      synopsis(command));
}

ManualPage page(const Outline& command, const Outline& top, const std::string& date) {
  auto told = top.flags;
  told.insert(told.end(), command.flags.begin(), command.flags.end());
  std::string text = head(command, date);
  if (const auto rows = options(command); !rows.empty()) text += ".SH OPTIONS\n" + rows;
  if (const auto rows = below(command, told); !rows.empty()) text += ".SH COMMANDS\n" + rows;
  text += phases(command) + kExitStatus;
  if (const auto block = example_block(command); !block.empty()) text += ".SH EXAMPLES\n" + block;
  text += ".SH SEE ALSO\n.BR kcluster (1)\n";
  return {page_of(command) + ".1", std::move(text)};
}

ManualPage first_page(const Outline& top, const std::string& date) {
  std::string text = head(top, date) + ".SH OPTIONS\n" + options(top) + ".SH COMMANDS\n", others;
  for (const auto& command : top.commands) {
    text += item("\\fB" + literal(name_of(command)) + "\\fP", command.summary);
    others += fmt::format("{}.BR {} (1)", others.empty() ? "" : ",\n", literal(page_of(command)));
  }
  return {page_of(top) + ".1", text + kExitStatus + ".SH SEE ALSO\n" + others + "\n"};
}

OutputKind page_output() {
  const auto recognizes = [](const FileBytes& bytes) {
    const auto head = first_bytes(bytes, 64);
    return head.starts_with(".TH KCLUSTER") || head.starts_with("<!-- Generated by `kcluster man`");
  };
  return {"a page of kcluster's manual", recognizes, {0644}, "move it away, or choose another directory"};
}

}  // namespace

std::vector<ManualPage> manual_pages(const Outline& top, const std::string& date) {
  std::vector<ManualPage> pages{first_page(top, date)};
  for (const auto& command : top.commands) pages.push_back(page(command, top, date));
  return pages;
}

void add_manual(CLI::App& command, Session& session) {
  auto folder = std::make_shared<std::string>();
  command.add_option("--output-dir", *folder, "directory to write to")->required();
  auto format = std::make_shared<std::string>("man");
  command.add_option("--format", *format, "man (default), or markdown for the reference")
      ->check(CLI::IsMember({"man", "markdown"}));
  runs(command, session, [&session, folder, format] {
    LocalRunner runner(session.globals);
    const auto day = std::string(build_info().date).substr(0, 10);
    const auto place = absolute(*folder);
    const auto top = whole_program();
    const auto pages = *format == "man" ? manual_pages(top, day) : reference_pages(top);
    auto& files = runner.ports().files;
    for (const auto& page : pages) output_path(place + "/" + page.name, page_output(), files);
    for (const auto& page : pages)
      write_output(place + "/" + page.name, page_output(), page.text, files);
  });
}

}  // namespace kcluster
