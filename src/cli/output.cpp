#include "cli/output.h"

#include <fmt/format.h>
#include <CLI/App.hpp>
#include <utility>

#include <cstdio>

#include "base/error.h"
#include "base/yaml.h"
#include "cli/terminal.h"
#include "host/real_files.h"
#include "report/template.h"

namespace kcluster {
namespace {

constexpr const char* kFormats =
    "text, json, yaml, kyaml, jsonpath=TEMPLATE, jsonpath-as-json=TEMPLATE, jsonpath-file=FILE, "
    "go-template=TEMPLATE or go-template-file=FILE";

struct TemplateKind {
  std::string_view prefix;
  std::string (*render)(std::string_view, const Json&, MissingKeys);
};
constexpr TemplateKind kTemplates[] = {
    {"jsonpath=", jsonpath},
    {"jsonpath-file=", jsonpath},
    {"jsonpath-as-json=", jsonpath_as_json},
    {"go-template=", go_template},
    {"go-template-file=", go_template},
    {"template=", go_template},
    {"templatefile=", go_template},
};

const TemplateKind* template_kind(std::string_view output) {
  for (const auto& kind : kTemplates)
    if (output.starts_with(kind.prefix) && output != kind.prefix) return &kind;
  return nullptr;
}

/// KYAML. The keys of our objects are plain words, so none needs quotes.
std::string flow_yaml(const Json& value, const std::string& indent) {
  if (!value.is_structured() || value.empty()) return json_text(value);
  std::string lines;
  for (const auto& [key, item] : value.items())
    lines += fmt::format("{}  {}{},\n", indent, value.is_object() ? key + ": " : "",
                         flow_yaml(item, indent + "  "));
  return value.is_object() ? "{\n" + lines + indent + "}" : "[\n" + lines + indent + "]";
}

}  // namespace

void add_output(CLI::App& command, Globals& globals) {
  command.add_option("-o,--output", globals.output, "text (default), json or yaml")
      ->check(CLI::IsMember({"text", "json", "yaml"}));
}

void print_value(const Json& value, const std::string& output) {
  if (output == "yaml") return print_data(write_yaml(value));
  // the name of a file may be no UTF-8: that is no reason to say nothing
  print_data(fmt::format("{}\n", json_text(value, 4)));
}

void add_object_output(CLI::App& command, Globals& globals) {
  const auto known = [](const std::string& output) -> std::string {
    if (output == "text" || output == "json" || output == "yaml" || output == "kyaml" ||
        template_kind(output))
      return {};
    return fmt::format("\"{}\" is not one of {}", output, kFormats);
  };
  command.add_option("-o,--output", globals.output, std::string(kFormats) + "; default: text")
      ->check(CLI::Validator(known, "{text,json,yaml}"));
  command.add_flag("--allow-missing-template-keys", globals.allow_missing_keys,
                   "with =false, a template fails on a key that is not there");
  command.add_flag("--show-managed-fields")->description("has no effect: the output has none");
}

void print_object(const Json& object, const Globals& globals) {
  if (globals.output == "kyaml") return print_data(fmt::format("---\n{}\n", flow_yaml(object, "")));
  const auto* kind = template_kind(globals.output);
  if (!kind) return print_value(object, globals.output);
  const auto given = globals.output.substr(kind->prefix.size());
  const auto text = kind->prefix.ends_with("file=")
                        ? RealFiles(globals.rootfs).read(std::filesystem::absolute(given))
                        : given;
  if (!text)
    throw Error("there is no template file " + given, "check the path in --output", Exit::usage);
  print_data(kind->render(*text, object,
                         globals.allow_missing_keys ? MissingKeys::allowed : MissingKeys::refused));
}

Json object_of(const Report& report) {
  Json root = Json::object();
  for (const auto& result : report.results) root[result.name] = result.value;
  return root;
}

void print_results(const Report& report, const std::string& output) {
  if (output == "text") {
    const char* between = "";
    for (const auto& result : report.results)
      if (!result.words.empty()) print_text(std::exchange(between, "\n") + result.words);
    return;
  }
  print_value(object_of(report), output);
}

void print_outcome(const Report& report, const std::string& would_change,
                   const std::string& output) {
  clear_live_line();
  if (output == "text" && would_change.empty() && !report.results.empty()) print_text("\n");
  if (would_change.empty())
    print_results(report, output);
  else if (output == "text")
    print_text(would_change);
  else
    print_value({{"wouldChange", would_change}}, output);
  std::fflush(stdout);
}

}  // namespace kcluster
