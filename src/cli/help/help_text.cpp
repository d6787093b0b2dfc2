#include "cli/help/help_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "cli/help/value_names.h"
#include "report/wrap.h"

namespace kcluster {
namespace {

struct HelpRow {
  std::string term, text;
};
using HelpRows = std::vector<HelpRow>;

class HelpPage {
 public:
  explicit HelpPage(std::size_t width) : width_(std::clamp<std::size_t>(width, 40, 120)) {}

  void add_paragraph(const std::string& text) { parts_.push_back(wrapped("", text, 0, width_)); }

  void add_usage(const Outline& command) {
    parts_.push_back("Usage:\n  " + join(usage_lines(command), "\n  ") + "\n");
    parts_.push_back("Examples:\n" + examples_text(command.examples, 2, width_));
  }

  /// A term that would leave too little room for the texts gets a line of its own.
  void add_table(const std::string& title, const HelpRows& rows, std::size_t term_width = 0) {
    if (rows.empty()) return;
    for (const auto& row : rows)
      if (row.term.size() <= width_ / 3) term_width = std::max(term_width, row.term.size());
    auto text = title + ":\n";
    for (const auto& row : rows) {
      const bool fits = row.term.size() <= term_width;
      if (!fits) text += "  " + row.term + "\n";
      text += wrapped(fits ? "  " + row.term : "", row.text, term_width + 4, width_);
    }
    parts_.push_back(text);
  }

  void add_commands(const Outline& command) {
    const auto listed = listed_commands(command);
    std::size_t name_width = 0;
    for (const auto* each : listed) name_width = std::max(name_width, name_of(*each).size());
    for (auto next = listed.begin(); next != listed.end();) {
      const auto& group = (*next)->group;
      HelpRows rows;
      for (; next != listed.end() && (*next)->group == group; ++next)
        rows.push_back({std::string(name_of(**next)), (*next)->summary});
      add_table(group, rows, name_width);
    }
  }

  /// Leaves out a flag whose name the page has listed before.
  void add_options(const std::string& title, std::span<const Outline::Option> options) {
    HelpRows rows;
    for (const auto& option : options) {
      if (!option.names.empty() && !listed_flags_.insert(option.names.back()).second) continue;
      const auto term = term_of(option);
      rows.push_back(
          {term.starts_with("--") ? "    " + term : term,
           option.help + (option.required && !option.names.empty() ? " (required)" : "")});
    }
    add_table(title, rows);
  }

  std::string text() const { return join(parts_, "\n"); }

 private:
  std::size_t width_;
  std::vector<std::string> parts_;
  std::set<std::string> listed_flags_;
};

}  // namespace

std::string help_text(const Outline& top, std::span<const std::string> names, std::size_t width) {
  const auto* command = &top;
  std::vector<Outline::Option> inherited;
  for (const auto& name : names) {
    inherited.insert(inherited.begin(), command->flags.begin(), command->flags.end());
    command = &*std::ranges::find(command->commands, name,
                                  [](const Outline& each) { return name_of(each); });
    if (!command->inherits_flags) inherited = top.flags;
  }
  HelpPage page(width);
  page.add_paragraph(as_sentence(command->summary));
  page.add_usage(*command);
  page.add_commands(*command);
  page.add_options("Arguments", command->arguments);
  page.add_options("Flags", command->flags);
  page.add_options("Inherited flags", inherited);
  HelpRows phases;
  for (const auto& phase : command->phases) phases.push_back({phase.path, phase.summary});
  page.add_table("Phases", phases);
  if (!listed_commands(*command).empty())
    page.add_paragraph(
        fmt::format("Run `{} COMMAND --help` for more about a command.", command->path));
  return page.text();
}

std::string as_sentence(const std::string& summary) {
  return summary.empty() ? "" : upper_case(summary.substr(0, 1)) + summary.substr(1) + ".";
}

}  // namespace kcluster
