#include "cli/flag_rules.h"

#include <CLI/App.hpp>
#include <algorithm>

#include "cli/help/value_names.h"

namespace kcluster {
namespace {

constexpr auto kAll = [](const auto*) { return true; };

/// Empty, these mean their default to kubeadm, and templates rely on that. "command" holds the
/// arguments of another program.
constexpr std::string_view kMayBeEmpty[] = {"--apiserver-advertise-address",
                                            "--apiserver-bind-port",
                                            "--apiserver-cert-extra-sans",
                                            "--cert-dir",
                                            "--certificate-key",
                                            "--component-configs",
                                            "--config",
                                            "--control-plane-endpoint",
                                            "--cri-socket",
                                            "--description",
                                            "--discovery-file",
                                            "--discovery-token",
                                            "--discovery-token-ca-cert-hash",
                                            "--feature-gates",
                                            "--groups",
                                            "--ignore-preflight-errors",
                                            "--image-repository",
                                            "--kubeconfig",
                                            "--kubeconfig-dir",
                                            "--kubernetes-version",
                                            "--node-name",
                                            "--org",
                                            "--output",
                                            "--patches",
                                            "--pod-network-cidr",
                                            "--service-cidr",
                                            "--service-dns-domain",
                                            "--skip-phases",
                                            "--tls-bootstrap-token",
                                            "--token",
                                            "--usages",
                                            "--vmodule",
                                            "api-server-endpoint",
                                            "version",
                                            "command"};

bool may_be_empty(const std::string& name) { return std::ranges::count(kMayBeEmpty, name) > 0; }

/// An unset shell variable must not select all machines or objects, nor switch a protection off.
void refuse_empty_value(CLI::Option& option) {
  if (option.get_items_expected_max() == 0 || may_be_empty(option.get_name())) return;
  const auto name = option.nonpositional() ? "the value of " + option.get_name()
                                           : "the argument " + upper_case(option.get_name());
  option.check([name](const std::string& value) {
    if (value.empty()) throw empty_value_error(name);
    return std::string();
  });
}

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

bool has_no_item(const std::string& list) { return list.find_first_not_of(',') == list.npos; }

bool takes_yes(const CLI::App& command) {
  return command.get_option_no_throw("--yes") != nullptr ||
         (command.get_fallthrough() && command.get_parent() && takes_yes(*command.get_parent()));
}

}  // namespace

Error empty_value_error(const std::string& subject) {
  return Error(subject + " is empty",
               "if it comes from a shell variable, check that the variable is set", Exit::usage);
}

void set_flag_rules(CLI::App& app) {
  // A script need not know which of the changing commands prompt.
  if (app.get_option_no_throw("--dry-run") != nullptr && !takes_yes(app))
    app.add_flag("-y,--yes")->group("");
  for (auto* option : app.get_options(kAll)) {
    set_rule(*option);
    refuse_empty_value(*option);
  }
  for (auto* below : app.get_subcommands(kAll)) set_flag_rules(*below);
}

std::vector<std::string> reversed_words(const CLI::App& app, std::span<const std::string> words) {
  std::vector<std::string> out;
  bool options = true;
  for (const auto& word : words) {
    options = options && word != "--";
    const bool brief = word.size() > 2 && word[0] == '-' && word[1] != '-' && word[2] == '=';
    const auto equals = word.find('=');
    const bool empty = word.starts_with("--") && equals != word.npos && equals > 2 &&
                       has_no_item(word.substr(equals + 1)) &&
                       flag_is(takes_value, app, word.substr(0, equals));
    const auto value = !options ? 0 : brief ? 3 : empty ? equals + 1 : 0;
    out.push_back(value > 0 ? word.substr(0, value - 1) : word);
    if (value > 0) out.push_back(word.substr(value));
    const auto size = out.size();
    if (!options || size < 2 || !has_no_item(out.back()) || !out[size - 2].starts_with("--") ||
        !flag_is(is_list, app, out[size - 2]))
      continue;
    // CLI11 would take "," for no value at all, and "" for one item.
    out.back().clear();
    if (may_be_empty(out[size - 2])) out.resize(size - 2);
  }
  return {out.rbegin(), out.rend()};
}

}  // namespace kcluster
