#include "phases/upgrade/notes.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "host/before_image.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/etcd/identity.h"
#include "phases/images/own_images.h"
#include "workflow/journal.h"

namespace kcluster {
namespace {

constexpr std::string_view kStates[] = {"open", "rolling back", "finished", "undone"};

Path place() { return Path(paths::upgrade) / "upgrade.json"; }

std::chrono::system_clock::time_point time_in(const Json& root) {
  const auto& seconds = value_in(root, "/began");
  const auto count = seconds.is_number_integer() ? seconds.get<std::int64_t>() : 0;
  return std::chrono::system_clock::time_point(std::chrono::seconds(count));
}

template <class Change>
void change(Files& files, const Change& how) {
  auto begun = read_upgrade(files);
  if (!begun) return;
  how(*begun);
  write_upgrade(*begun, files);
}

}  // namespace

std::string_view words_of(BegunUpgrade::State state) {
  return kStates[static_cast<std::size_t>(state)];
}

std::optional<BegunUpgrade> read_upgrade(const Files& files) {
  const auto text = files.read(place());
  if (!text) return std::nullopt;
  const auto root = parse_json(*text);
  BegunUpgrade begun;
  begun.spec = {string_in(root, "/id"), string_in(root, "/from"), string_in(root, "/to"),
                time_in(root)};
  begun.backup = string_in(root, "/backup");
  const auto state = std::find(std::begin(kStates), std::end(kStates), string_in(root, "/state"));
  if (begun.spec.id.empty() || state == std::end(kStates))
    throw Error(
        place().string() + " is not an upgrade journal",
        "restore it from a copy: without it the upgrade can be neither continued nor rolled back");
  begun.saved = parse_saved_upgrade(value_in(root, "/saved"));
  begun.row = string_in(root, "/row");
  begun.state = static_cast<BegunUpgrade::State>(state - std::begin(kStates));
  for (const auto& [component, hash] : value_in(root, "/hashes").items())
    if (hash.is_string()) begun.hashes[component] = hash.get<std::string>();
  return begun;
}

void write_upgrade(const BegunUpgrade& begun, Files& files) {
  const auto since = begun.spec.began.time_since_epoch();
  const Json root{{"id", begun.spec.id},
                  {"from", begun.spec.from},
                  {"to", begun.spec.to},
                  {"began", std::chrono::duration_cast<std::chrono::seconds>(since).count()},
                  {"state", words_of(begun.state)},
                  {"row", begun.row},
                  {"backup", begun.backup},
                  {"hashes", begun.hashes},
                  {"saved", to_json(begun.saved)}};
  files.make_dir(paths::state, 0700);
  files.make_dir(paths::upgrade, 0700);
  files.write(place(), root.dump(2) + "\n", {0600, Secrecy::secret});
}

void refuse_open_upgrade(const Files& files) {
  const auto upgrade = read_upgrade(files);
  if (upgrade && (upgrade->state == BegunUpgrade::State::open ||
                  upgrade->state == BegunUpgrade::State::going_back))
    throw Error("an upgrade of this node is unfinished",
                "finish it first; see `kcluster upgrade status`", Exit::usage);
}

std::string last_upgrade_id(const Files& files) {
  const auto upgrade = read_upgrade(files);
  return upgrade ? upgrade->spec.id : "";
}

void note_row(const std::string& row, Files& files) {
  change(files, [&](BegunUpgrade& begun) { begun.row = row; });
}

void note_hashes(const std::map<std::string, std::string>& hashes, Files& files) {
  change(files, [&](BegunUpgrade& begun) {
    // of a run that was cut off they are the new ones already
    for (const auto& [component, hash] : hashes) begun.hashes.emplace(component, hash);
  });
}

Manifests manifests_of(const BegunUpgrade& begun, Manifests here, const Files& files) {
  using State = BegunUpgrade::State;
  const bool runs = begun.state == State::open || begun.state == State::going_back;
  if (runs && !begun.saved.seen.manifests.empty()) return begun.saved.seen.manifests;
  if (!runs || !files.look(upgrade_folder::files)) return here;
  for (const auto& image : read_before_images(files, upgrade_folder::files))
    for (const auto& component : begun.saved.seen.pods)
      if (image.path == manifest_path(component) && image.stat) here[component] = image.bytes;
  return here;
}

void forget_before(Files& files) {
  files.remove_tree(upgrade_folder::files);
  files.remove_tree(upgrade_folder::objects);
  files.remove(etcd_notes::upgrade);
}

std::vector<std::string> rollback_images(const Files& files) {
  std::vector<std::string> images;
  if (!files.look(upgrade_folder::files)) return images;
  for (const auto& saved : read_before_images(files, upgrade_folder::files))
    if (Path(saved.path).parent_path() == paths::manifests && saved.stat)
      for (const auto& [container, image] : manifest_images(saved.bytes)) images.push_back(image);
  return images;
}

}  // namespace kcluster
