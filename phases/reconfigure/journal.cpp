#include "phases/reconfigure/journal.h"

#include "base/attempt.h"
#include "base/json_in.h"

namespace kcluster {
namespace {

constexpr int kVersion = 1;
Path journal_path() { return kChangeFolder / "change.json"; }

}  // namespace

std::string ChangeJournal::state() const {
  if (change.undoing) return finished ? "undone" : "rolling back";
  return finished ? "finished" : "open";
}

std::optional<ChangeJournal> read_change(const Files& files) {
  const auto text = files.read(journal_path());
  if (!text) return std::nullopt;
  const auto root = parse_json(*text);
  const auto journal = attempt([&] {
    return ChangeJournal{parse_change(root.at("change")), root.at("phase"), root.at("finished")};
  });
  if (journal && value_in(root, "/version") == kVersion) return journal.value;
  throw Error(journal_path().string() + " is damaged, or from a newer kcluster",
              "use the kcluster that wrote it; or check the node with `kcluster doctor` and remove "
              "the file");
}

void write_change(const ChangeJournal& journal, Files& files) {
  const Json root{{"version", kVersion},
                  {"phase", journal.phase},
                  {"finished", journal.finished},
                  {"change", change_document(journal.change)}};
  files.make_dir(kChangeFolder, 0700);
  files.write(journal_path(), root.dump(2) + "\n", {0600, Secrecy::secret});
}

void forget_change(Files& files) { files.remove(journal_path()); }

void refuse_open_change(const Files& files) {
  const auto journal = read_change(files);
  if (!journal || journal->finished) return;
  const auto& command = journal->change.command;
  if (journal->change.undoing)
    throw Error("the rollback of `" + command + "` was interrupted",
                "to finish it: kcluster reconfigure rollback", Exit::usage);
  throw Error("`" + command + "` was interrupted on this node",
              "run it again, or undo it: kcluster reconfigure rollback", Exit::usage);
}

}  // namespace kcluster
