#include "phases/encryption/change.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "host/random.h"
#include "host/rfc3339.h"
#include "kubernetes/paths.h"
#include "manifest/encryption.h"
#include "manifest/static_pod.h"
#include "node/cluster_changes.h"
#include "node/stored_configuration.h"
#include "phases/encryption/keys.h"
#include "phases/encryption/purge.h"

namespace kcluster {
namespace {

constexpr Millis kAnswers = std::chrono::minutes(1);
constexpr std::size_t kKeyBytes = 32;

std::string digest_of(const EncryptionProviders& providers) {
  return providers.empty() ? "" : encryption_digest(encryption_text(providers).reveal());
}

bool has_key(const EncryptionProviders& providers) { return !written_form(providers).empty(); }

/// A control plane that joins announces its etcd before it looks whether a change is under way, and
/// the change is noted before its members are counted here: one sees the other.
std::optional<std::string> joining_server(const EncryptionRun& run, std::size_t servers) {
  if (!run.ports.files.look(manifest_path("etcd"))) return std::nullopt;  // it is external
  const auto members =
      attempt([&] { return run.store.etcd->members(Etcd::Reading::linearizable); });
  if (!members) return members.why;
  if (members->size() <= servers) return std::nullopt;
  return "etcd has more members than there are API servers: a control plane is joining, or was "
         "removed without its etcd member (kcluster etcd status)";
}

/// All of them have answered; kubelets take a moment to show an API server that has restarted.
std::vector<EncryptionServer> all_servers(const EncryptionPlan& plan, const EncryptionRun& run,
                                          const Client& api) {
  const auto administrator = local_endpoint(plan.api, plan.api.admin_conf, run.ports.files);
  std::vector<EncryptionServer> servers;
  run.ports.clock.await("every API server to respond", kAnswers,
                        [&]() -> std::optional<std::string> {
                          servers = encryption_servers(api, administrator, run.real_http);
                          bool here = false;
                          for (const auto& server : servers) {
                            if (!server.why.empty()) return server.node + ": " + server.why;
                            here = here || server.node == plan.node;
                          }
                          if (!here) return "there is no API server pod for " + plan.node;
                          return joining_server(run, servers.size());
                        });
  return servers;
}

/// What a change begins from must be the same everywhere.
void require_alike(const std::vector<EncryptionServer>& servers, const Files& files) {
  const auto present = present_encryption(files);
  const auto here =
      present.empty() ? "" : encryption_digest(files.read(paths::encryption_config).value_or(""));
  for (const auto& server : servers)
    if (server.digest.empty() && !here.empty())
      throw Error(
          "the API server of " + server.node + " does not encrypt Secrets, but this one does",
          std::string("make sure that it has this node's ") + paths::encryption_config +
              ", then run there: kcluster encryption enable");
    else if (server.digest != here)
      throw Error("the API server of " + server.node +
                      " uses a different encryption configuration than this node",
                  std::string("copy the right ") + paths::encryption_config +
                      " there, wait a minute and run the same command again; to check: kcluster "
                      "encryption status");
}

EncryptionProviders providers_in_file(const Files& files) {
  const auto text = files.read(paths::encryption_config);
  return text ? read_encryption(*text, paths::encryption_config) : EncryptionProviders{};
}

/// What this API server has to be given again if it has lost its flags, as when an older manifest
/// was put back: Secrets are still encrypted, or other API servers still encrypt.
EncryptionProviders lost_providers(const std::vector<EncryptionServer>& servers,
                                   const EncryptionRun& run) {
  const auto at_hand = keys_on_node(run.ports.files);
  EncryptionProviders needed;
  for (const auto& [form, count] : stored_forms(run.store)) {
    if (form.empty()) continue;
    const auto* key = provider_for(form, at_hand);
    if (!key)
      throw Error(fmt::format("{} Secrets are encrypted with the {}, which this node does not have",
                              count, key_of_form(form)),
                  std::string("copy ") + paths::encryption_config +
                      " from another control plane or out of a backup, then run the command again");
    needed.push_back(*key);
  }
  const auto digest =
      encryption_digest(run.ports.files.read(paths::encryption_config).value_or(""));
  if (needed.empty() && std::ranges::count(servers, digest, &EncryptionServer::digest) == 0)
    return {};
  return with_keys(providers_in_file(run.ports.files), needed);
}

/// A key that lies in the file is used before a new one is made.
EncryptionProvider next_key(const EncryptionPlan& plan, const EncryptionProviders& present,
                            const EncryptionRun& run) {
  const auto unused = present.empty() ? providers_in_file(run.ports.files) : EncryptionProviders{};
  if (has_key(unused) && (plan.kind.empty() || plan.kind == unused.front().kind))
    return unused.front();
  const auto usual = has_key(present) ? present.front().kind : encryption_kinds().front();
  return make_encryption_key(plan.kind.empty() ? usual : plan.kind, run.ports.clock.now());
}

/// nullopt: it is as wished already.
std::optional<EncryptionChange> wished_change(const EncryptionPlan& plan, const EncryptionRun& run,
                                              std::size_t api_servers) {
  const auto present = present_encryption(run.ports.files);
  const bool on = has_key(present);
  if (plan.wish == EncryptionWish::rotate && !on)
    throw Error("Secrets are stored unencrypted: there is no key to rotate",
                "kcluster encryption enable", Exit::usage);
  if (plan.wish == EncryptionWish::enable && on) {
    if (plan.kind.empty() || plan.kind == present.front().kind) return std::nullopt;
    throw Error("Secrets are stored with " + present.front().kind + " already",
                "kcluster encryption rotate --provider " + plan.kind, Exit::usage);
  }
  if (plan.wish == EncryptionWish::disable && present.empty()) return std::nullopt;
  const auto fresh = next_key(plan, present, run);
  return EncryptionChange{plan.wish, encryption_rounds(plan.wish, present, fresh, api_servers)};
}

const EncryptionRound& writing_round(const EncryptionChange& change) {
  for (const auto& round : change.rounds)
    if (round.name == "write") return round;
  throw Error("the change in progress has no rewrite step",
              "kubectl -n kube-system delete configmap kcluster-encryption, then start again");
}

void require_same_wish(const EncryptionPlan& plan, const EncryptionChange& change) {
  const std::string command = std::string("kcluster encryption ") + name_of(change.wish);
  if (plan.wish != change.wish)
    throw Error(std::string("another change is in progress: ") + name_of(change.wish),
                "finish it first: " + command, Exit::usage);
  const auto& kind = writing_round(change).providers.front().kind;
  if (!plan.kind.empty() && plan.kind != kind)
    throw Error("a change to " + kind + " is in progress", "finish it first: " + command,
                Exit::usage);
}

/// What is under way, or begins now.
std::optional<EncryptionChange> settled_change(const EncryptionPlan& plan, const EncryptionRun& run,
                                               Client& api) {
  const auto key = encryption_sealing_key(plan.sealing_key, run.ports.files);
  auto change = read_encryption_change(api, key);
  if (!change) {
    const auto servers = all_servers(plan, run, api);
    require_alike(servers, run.ports.files);
    change = wished_change(plan, run, servers.size());
    if (!change) return std::nullopt;
    require_no_cluster_change(Operation::encryption, api);
    begin_encryption_change(*change, key, api);
    change = read_encryption_change(api, key);  // another node may have been first
  }
  if (change) require_same_wish(plan, *change);
  return change;
}

std::vector<EncryptionStand> stands_of(const std::vector<EncryptionServer>& servers,
                                       const EncryptionChange& change) {
  std::vector<EncryptionStand> stands;
  for (const auto& server : servers) {
    EncryptionStand stand{server.node, -1};
    for (std::size_t i = 0; i < change.rounds.size(); ++i)
      if (digest_of(change.rounds[i].providers) == server.digest) stand.round = static_cast<int>(i);
    stands.push_back(std::move(stand));
  }
  return stands;
}

int own_stand(const std::vector<EncryptionStand>& stands, const std::string& node) {
  const auto own =
      std::find_if(stands.begin(), stands.end(), [&](auto& stand) { return stand.node == node; });
  return own == stands.end() ? -1 : own->round;
}

/// A change for one API server alone has no round of reading: it begins anew where a second one was
/// on its way.
void require_alone(const EncryptionChange& change, const std::vector<EncryptionStand>& stands,
                   Client& api) {
  const auto begun = [](const EncryptionStand& stand) { return stand.round >= 0; };
  if (change.wish == EncryptionWish::disable || change.rounds.front().name != "write" ||
      stands.size() == 1 || std::any_of(stands.begin(), stands.end(), begun))
    return;
  end_encryption_change(api);
  throw Error("a control plane has joined meanwhile", "run the same command again");
}

/// Before a key writes anything, and before none does any more: what joins and what is upgraded
/// from now on is made by the stored configuration.
void store_flags(const EncryptionRound& round, Client& api) {
  if (round.providers.empty())
    change_configuration(api, [](Json& root) { root = plain_configuration(std::move(root)); });
  else if (round.name == "write" && has_key(round.providers))
    change_configuration(api, [](Json& root) { root = encrypting_configuration(std::move(root)); });
}

/// Whether this API server had lost its keys and was given them again.
bool regain_keys(const EncryptionPlan& plan, const EncryptionRun& run, Client& api) {
  if (!present_encryption(run.ports.files).empty() ||
      read_encryption_change(api, encryption_sealing_key(plan.sealing_key, run.ports.files)))
    return false;
  const EncryptionRound round{"write", lost_providers(all_servers(plan, run, api), run)};
  if (round.providers.empty()) return false;
  tell(run.ports.tell,
       {Event::Kind::notice, plan.node,
        "its API server has lost the encryption flags; it gets the existing keys again"});
  store_flags(round, api);
  install_encryption(round, plan, run);
  return true;
}

/// A dry run would find them as they were.
std::int64_t rewrite(const std::string& form, const EncryptionPlan& plan, const EncryptionRun& run,
                     Client& api) {
  return plan.rehearsal ? 0 : rewrite_secrets(run.store, form, api, run.ports.tell);
}

/// etcd keeps the earlier versions of the Secrets, unencrypted or under the old key, and every new
/// snapshot would have them. Returns the failure, because that must not keep a change open.
std::optional<Error> purge_earlier_versions(const EncryptionPlan& plan, const EncryptionRun& run) {
  if (plan.wish == EncryptionWish::disable) return std::nullopt;
  const auto purged = attempt(
      [&] { run.with_cluster_lock([&] { purge_etcd_history(run.etcd, run.ports); }); });
  if (purged) return std::nullopt;
  return Error("all Secrets are encrypted, but etcd's database still has their earlier versions: " +
                   purged.why,
               "once `kcluster etcd status` shows all members as healthy, remove those versions: "
               "kcluster encryption enable");
}

EncryptionOutcome finished(const std::string& form, const SecretStore& store,
                           std::int64_t rewritten) {
  return {true, "", {}, rewritten, form, stored_forms(store)};
}

EncryptionOutcome go_through(const EncryptionChange& change, const EncryptionPlan& plan,
                             const EncryptionRun& run, Client& api) {
  const auto last = static_cast<int>(change.rounds.size()) - 1;
  const auto& writing = writing_round(change);
  const auto written = static_cast<int>(&writing - change.rounds.data());
  const auto form = written_form(writing.providers);
  std::int64_t rewritten = 0;
  unshare_certificates(api);
  for (;;) {
    const auto stands = stands_of(all_servers(plan, run, api), change);
    require_alone(change, stands, api);
    const auto step = next_encryption_step(plan.node, stands, last);
    const auto reached = step.what == EncryptionStep::Do::finish ? last : step.round - 1;
    if (own_stand(stands, plan.node) == last)  // what a run left that was cut off
      install_encryption(change.rounds.back(), plan, run);
    if (step.what == EncryptionStep::Do::wait)
      return {false,      change.rounds[static_cast<std::size_t>(step.round)].name,
              step.nodes, rewritten,
              "",         {}};
    if (reached >= written) rewritten += rewrite(form, plan, run, api);
    if (step.what == EncryptionStep::Do::finish) break;
    const auto& round = change.rounds[static_cast<std::size_t>(step.round)];
    store_flags(round, api);
    install_encryption(round, plan, run);
    if (plan.rehearsal) return {};
  }
  // While the change is open, an interrupted rotation is continued instead of begun again.
  const auto failure = purge_earlier_versions(plan, run);
  end_encryption_change(api);
  if (failure) throw Error(*failure);
  return finished(form, run.store, rewritten);
}

}  // namespace

EncryptionProvider make_encryption_key(const std::string& kind, Time now) {
  std::string name = "key-";
  for (const char c : rfc3339(now))
    if (c >= '0' && c <= '9') name += c;
  return {kind, name, std::make_shared<const Secret>(base64(random_bytes(kKeyBytes)))};
}

EncryptionOutcome change_encryption(const EncryptionPlan& plan, const EncryptionRun& run) {
  auto api = admin_client(plan.api, run.ports.files, run.ports.http, run.ports.clock);
  if (regain_keys(plan, run, api) && plan.rehearsal) return {};
  const auto change = settled_change(plan, run, api);
  if (change) return go_through(*change, plan, run, api);
  const auto present = present_encryption(run.ports.files);
  if (present.empty()) install_encryption({"settle", {}}, plan, run);  // what a cut off run left
  const auto form = written_form(present);
  const auto rewritten = rewrite(form, plan, run, api);
  if (const auto failure = purge_earlier_versions(plan, run)) throw Error(*failure);
  return finished(form, run.store, rewritten);
}

}  // namespace kcluster
