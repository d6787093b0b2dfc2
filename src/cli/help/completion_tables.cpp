#include "cli/help/completion_tables.h"

#include "cli/help/offered_values.h"

namespace kcluster {
namespace {

std::string value_rows(const Place& place, const CompletionDialect& dialect) {
  std::string rows;
  for (const auto& flag : place.flags)
    for (const auto& name : flag.names)
      if (flag.value)
        rows += dialect.row(place.command->path + " " + name, dialect.choices(table_words(*place.command, flag)));
  return rows;
}

}  // namespace

std::vector<std::string> table_words(const Outline& command, const Outline::Option& option) {
  auto [words, files, machines] = offered_values(command, option);
  if (files) words.emplace_back(":");
  if (machines) words.emplace_back("@");
  if (words.empty()) words.emplace_back(".");
  return words;
}

std::string completion_tables(const Outline& top, const CompletionDialect& dialect) {
  std::string known, words, flags, values;
  for (const auto& place : places_in(top)) {
    const auto& path = place.command->path;
    known += dialect.row(path, "1");
    if (const auto behind = dialect.words(*place.command); !behind.empty())
      words += dialect.row(path, behind);
    if (!place.flags.empty()) flags += dialect.row(path, dialect.flags(place.flags));
    values += value_rows(place, dialect);
  }
  return dialect.table("known", known) + dialect.table("words", words) +
         dialect.table("flags", flags) + dialect.table("values", values);
}

}  // namespace kcluster
