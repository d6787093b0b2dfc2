#include "cli/flag_rules.h"

#include <CLI/App.hpp>
#include <algorithm>

namespace kcluster {
namespace {

constexpr auto kAll = [](const auto*) { return true; };

bool is_list(const CLI::Option& option) {
  return option.get_items_expected_max() >= CLI::detail::expected_max_vector_size;
}

void set_rule(CLI::Option& option) {
  const bool flag = !option.get_lnames().empty() || !option.get_snames().empty();
  if (!flag || option.get_items_expected_max() == 0) return;
  const bool has_commas =
      option.get_type_name() == "KEY=VALUE" || option.get_type_name() == "MANIFEST";
  if (is_list(option))
    option.delimiter(has_commas ? '\0' : ',')->allow_extra_args(false);
  else
    option.multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

bool takes_value(const CLI::Option& option) { return option.get_items_expected_min() > 0; }

/// Whether a flag of that name is of a kind, in any command: names mean the same everywhere.
bool flag_is(bool (*kind)(const CLI::Option&), const CLI::App& app, const std::string& name) {
  const auto* option = app.get_option_no_throw(name);
  if (option != nullptr) return kind(*option);
  const auto below = app.get_subcommands(kAll);
  return std::any_of(below.begin(), below.end(),
                     [&](const auto* command) { return flag_is(kind, *command, name); });
}

bool takes_yes(const CLI::App& command) {
  return command.get_option_no_throw("--yes") != nullptr ||
         (command.get_fallthrough() && command.get_parent() && takes_yes(*command.get_parent()));
}

}  // namespace

void set_flag_rules(CLI::App& app) {
  // A script need not know which of the changing commands prompt.
  if (app.get_option_no_throw("--dry-run") != nullptr && !takes_yes(app))
    app.add_flag("-y,--yes")->group("");
  for (auto* option : app.get_options(kAll)) set_rule(*option);
  for (auto* below : app.get_subcommands(kAll)) set_flag_rules(*below);
}

std::vector<std::string> reversed_words(const CLI::App& app, std::span<const std::string> words) {
  std::vector<std::string> out;
  bool options = true;
  for (const auto& word : words) {
    options = options && word != "--";
    const bool brief = word.size() > 2 && word[0] == '-' && word[1] != '-' && word[2] == '=';
    const bool empty = word.size() > 3 && word.substr(0, 2) == "--" && word.back() == '=' &&
                       flag_is(takes_value, app, word.substr(0, word.size() - 1));
    const auto value = !options ? 0 : brief ? 3 : empty ? word.size() : 0;
    out.push_back(value > 0 ? word.substr(0, value - 1) : word);
    if (value > 0) out.push_back(word.substr(value));
    // an empty list, as templates write it, has no item
    const auto size = out.size();
    if (options && size > 1 && out.back().empty() && out[size - 2].starts_with("--") &&
        flag_is(is_list, app, out[size - 2]))
      out.resize(size - 2);
  }
  return {out.rbegin(), out.rend()};
}

}  // namespace kcluster
