#include "plan/versions/corefile_migration.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "kubernetes/versions.h"
#include "plan/versions/corefile.h"

namespace kcluster {
namespace {

using Words = Corefile::Words;

const Version kOldest{1, 6, 7, ""};  // what came before, no supported Kubernetes has
const Version kReadsAllUsual{1, 10, 0, ""};  // a pinned, older one does not know `cache { disable }`

enum class Effect {
  gone,     ///< CoreDNS refuses to start with it
  usual,    ///< comes with that argument where it is missing
  moved,    ///< has become the plugin of that name
  prefixed,  ///< has to begin with that word
  trimmed,  ///< all but its first argument is ignored; alone no reason to touch a Corefile
};

/// An option of a plugin that another CoreDNS treats in another way.
struct Change {
  unsigned minor;  ///< of CoreDNS 1.minor.patch, from which on it is so
  std::string_view plugin, option;
  Effect effect;
  std::string_view argument = "";
  unsigned patch = 0;
};

// Oldest first.
constexpr Change kChanges[] = {
    {7, "kubernetes", "resyncperiod", Effect::gone},
    {7, "kubernetes", "upstream", Effect::gone},
    {7, "kubernetes", "endpoint", Effect::trimmed},
    {7, "forward", "max_concurrent", Effect::usual, "1000"},
    {8, "kubernetes", "endpoint", Effect::trimmed},
    {8, "kubernetes", "transfer", Effect::moved, "transfer"},
    {12, "header", "set", Effect::prefixed, "response", 4},
    {12, "header", "clear", Effect::prefixed, "response", 4},
};

auto find_option(Corefile::Plugin& plugin, std::string_view name) {
  return std::find_if(plugin.options.begin(), plugin.options.end(),
                      [&](const Words& option) { return option.front() == name; });
}

bool concerns(const Change& change, Corefile::Plugin& plugin) {
  if (plugin.words.front() != change.plugin) return false;
  const auto option = find_option(plugin, change.option);
  const bool there = option != plugin.options.end();
  if (change.effect == Effect::usual) return !there;
  return there && (change.effect != Effect::trimmed || option->size() > 2);
}

/// `transfer to ADDRESS…` of the zone that the plugin serves.
void move_out(const Change& change, std::size_t at, Corefile::Server& server) {
  const Words option = *find_option(server.plugins[at], change.option);
  const Words served = server.plugins[at].words;
  if (option.size() < 3 || served.size() < 2) return;
  server.plugins.push_back(
      {{std::string(change.argument), served[1]}, {Words(option.begin() + 1, option.end())}});
}

void prefix_options(const Change& change, Corefile::Plugin& plugin) {
  for (auto& option : plugin.options)
    if (option.front() == change.option) option.emplace(option.begin(), change.argument);
}

void apply(const Change& change, std::size_t at, Corefile::Server& server) {
  if (change.effect == Effect::moved) move_out(change, at, server);
  auto& plugin = server.plugins[at];
  if (change.effect == Effect::usual)
    plugin.options.push_back({std::string(change.option), std::string(change.argument)});
  else if (change.effect == Effect::trimmed)
    find_option(plugin, change.option)->resize(2);
  else if (change.effect == Effect::prefixed)
    prefix_options(change, plugin);
  else
    std::erase_if(plugin.options, [&](const Words& each) { return each.front() == change.option; });
}

std::string words_of(const Change& change) {
  const auto option = fmt::format("{} of the plugin {}", change.option, change.plugin);
  switch (change.effect) {
    case Effect::gone:
      return option + " is removed: CoreDNS no longer supports it";
    case Effect::usual:
      return fmt::format("{} is added, with {}", option, change.argument);
    case Effect::moved:
      return fmt::format("{} becomes the plugin {}", option, change.argument);
    case Effect::prefixed:
      return fmt::format("{} becomes {} {}", option, change.argument, change.option);
    case Effect::trimmed:
      return option + " keeps its first argument, the others are ignored";
  }
  return "";
}

struct Migrated {
  Corefile corefile;
  std::vector<std::string> changes;
  bool needed = false;
};

Migrated migrate(Corefile corefile, const Version& from, const Version& to) {
  Migrated made{std::move(corefile), {}, false};
  for (const auto& change : kChanges) {
    const Version since{1, change.minor, change.patch, ""};
    if (from >= since || to < since) continue;
    for (auto& server : made.corefile.servers)
      for (std::size_t i = 0; i < server.plugins.size(); ++i) {
        if (!concerns(change, server.plugins[i])) continue;
        apply(change, i, server);
        made.changes.push_back(words_of(change));
        made.needed = made.needed || change.effect != Effect::trimmed;
      }
  }
  return made;
}

CorefileMigration unknown(const std::string& why) {
  return {CorefileMigration::Way::unknown, "", {}, why};
}

}  // namespace

CorefileMigration migrate_corefile(const std::string& text, const CoreDnsVersion& from,
                                   const CoreDnsVersion& to) {
  const auto parsed = attempt([&] { return parse_corefile(text); });
  if (!parsed) return unknown(parsed.why);
  const auto before = Version::parse(from.tag), after = Version::parse(to.tag);
  const bool is_unedited = *parsed == parse_corefile(from.usual) && text.find('#') == text.npos;
  if (is_unedited && after >= kReadsAllUsual)
    return {CorefileMigration::Way::usual, from.usual == to.usual ? text : to.usual, {}, ""};
  if (from.tag == to.tag) return {};
  if (!before || !after)
    return unknown(fmt::format("{} or {} is not a valid version", from.tag, to.tag));
  if (*before < kOldest)
    return unknown(from.tag + " is older than any CoreDNS version that kcluster supports");
  auto made = migrate(*parsed, *before, *after);
  if (!made.needed) return {};
  return {CorefileMigration::Way::migrated, corefile_text(made.corefile), made.changes, ""};
}

}  // namespace kcluster
