#include "cli/dry_run_text.h"

#include <fmt/format.h>

#include "report/changes.h"
#include "report/objects.h"
#include "workflow/dry_run.h"

namespace kcluster {
namespace {

const char* words_of(UnitAction action) {
  switch (action) {
    case UnitAction::start:
    case UnitAction::begin:
      return "start";
    case UnitAction::stop:
      return "stop";
    case UnitAction::restart:
      return "restart";
    case UnitAction::enable:
      return "enable";
    case UnitAction::disable:
      return "disable";
    case UnitAction::reload:
      return "reload units for";
    case UnitAction::refresh:
      return "reload changed units for";
  }
  return "";
}

std::string would_do(const SystemChange& change) {
  switch (change.kind) {
    case SystemChange::Kind::run:
      // a shell's command line is one that kcluster would also print for the user to paste
      return "run " + (change.argv.front() == "sh" ? change.argv.back() : change.argv.front()) +
             "\n";
    case SystemChange::Kind::start:
      return "start " + change.argv.front() + "\n";
    case SystemChange::Kind::unmount:
      return "unmount " + change.subject + "\n";
    case SystemChange::Kind::network:
      return change.subject + "\n";
    case SystemChange::Kind::unit:
      break;
  }
  return fmt::format("{} {}\n", words_of(change.action), change.subject);
}

std::string would_do(const CriChange& change) {
  constexpr const char* words[] = {"pull", "stop container", "stop and remove pod"};
  return fmt::format("{} {}\n", words[static_cast<int>(change.kind)], change.subject);
}

std::string would_do(const EtcdChange& change) {
  constexpr const char* words[] = {"add to etcd the member with the peer URL",
                                   "promote the etcd member",
                                   "remove the etcd member",
                                   "change the peer URLs of the etcd member",
                                   "transfer etcd's leadership to",
                                   "defragment etcd at",
                                   "compact etcd before revision",
                                   "disarm etcd's alarm of member",
                                   "downgrade etcd to"};
  return fmt::format("{} {}\n", words[static_cast<int>(change.kind)], change.subject);
}

}  // namespace

std::string would_change(const Runner& runner) {
  if (!runner.dry_run()) return {};
  const auto changes = runner.dry_run_changes();
  std::string text = changes_text(changes.files);
  for (const auto& change : changes.system) text += would_do(change);
  for (const auto& image : changes.images) text += "load " + image + "\n";
  for (const auto& change : changes.runtime) text += would_do(change);
  for (const auto& change : changes.etcd) text += would_do(change);
  text += objects_text(changes.requests);
  return text.empty() ? "\nNothing would be changed.\n" : "\nThis would be done:\n\n" + text;
}

}  // namespace kcluster
