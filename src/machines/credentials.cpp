#include "machines/credentials.h"

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/machines.h"
#include "host/memory_stream.h"
#include "kubernetes/token.h"
#include "machines/apply.h"
#include "machines/protocol.h"
#include "machines/remote.h"
#include "observe/cluster_node.h"
#include "phases/certs/handover.h"
#include "plan/certs/rotation.h"
#include "plan/machines/documents.h"
#include "report/columns.h"
#include "report/printable.h"

namespace kcluster {
namespace {

/// More than any change needs; a guard against a step that reports no progress.
constexpr std::size_t kMostRoundsEach = 12;

[[noreturn]] void refuse_no_progress(const std::string& status) {
  throw Error("the change is not making progress", "check its state: " + status);
}

void require_listed(const std::string& node, const Members& members) {
  if (std::ranges::count(members.file.machines, node, &MachineSpec::name) == 0)
    throw Error(
        "the node " + printable(node) + " is next, but it is not in the file",
        "add it, or remove it from the cluster: " + members.file.command("apply") + " --prune");
}

/// A control plane prints a command with a new token for the workers, which nobody here will use.
void withdraw_printed_token(const Json& recovered, Remote& control_plane) {
  for (const auto& node : list_in(recovered, "/silentNodes"))
    for (const auto& word : split(string_in(node, "/command"), ' '))
      if (Token::parse(word)) return withdraw_invitation({{"token", word}}, control_plane);
}

void recover_workers(Members& members) {
  if (members.workers().empty()) return;
  const auto invitation = members.control_plane().query({"join-command", "--ttl=1h"});
  const auto recover = [&](const std::string& name) {
    members.command(name, {"certs", "recover", "--join-config=-"},
                    join_document(members.file, members.survey.machine(name).spec, invitation));
  };
  try {
    members.perform_each(members.workers(), "recover the certificates", recover);
  } catch (const Error&) {
    withdraw_invitation(invitation, members.control_plane());
    throw;
  }
  withdraw_invitation(invitation, members.control_plane());
}

class ClusterRotation {
 public:
  ClusterRotation(const RotateCaOptions& options, Members& members)
      : options_(options), members_(members), leader_(members.survey.leader) {
    for (const auto& name : options.parts)
      if (name != "all") rotatable(name);
    for (const auto& name : members.control_planes())  // that of an interrupted run goes on
      if (!members.fleet.at(name).read(kHandoverFolder / "worker.json").empty()) leader_ = name;
  }

  void run() {
    const bool begun = !options_.compromised && !check_start().is_null();
    if (!members_.approve(actions(), question())) return;
    if (options_.compromised)
      begin_compromised();
    else if (!begun || options_.rollback)
      advance(options_.rollback ? "begin the rollback" : "begin the rotation");
    for (std::size_t round = 0; round < kMostRoundsEach; ++round) {
      const auto rotation = status();
      members_.refresh_kubeconfig();
      if (rotation.is_null()) return members_.finish(closing_words(members_.take_backup()));
      if (list_in(rotation, "/pending").empty())
        advance("continue after stage " + string_in(rotation, "/stage"));
      else
        follow(rotation);
    }
    refuse_no_progress(members_.file.command("certs rotate-ca --status"));
  }

 private:
  Json status() {
    return members_.fleet.at(leader_).query({"certs", "rotate-ca", "--status"}).at("rotation");
  }

  /// A node that cannot follow would hold the rotation up half way.
  Json check_start() {
    auto rotation = status();
    if (rotation.is_null() && (options_.parts.empty() || options_.rollback))
      throw Error("no CA rotation is under way",
                  "to begin one: " + members_.file.command("certs rotate-ca all"), Exit::usage);
    if (std::ranges::count(options_.parts, "all") + std::ranges::count(options_.parts, "cluster") >
        0) {
      members_.fleet.require_no_failure();
      for (const auto& node : node_names(members_.api())) require_listed(node, members_);
    }
    return rotation;
  }

  Rows actions() const {
    Rows rows;
    for (const auto& name : members_.control_planes())
      rows.push_back({name, "restart the control plane at each stage"});
    for (const auto& name : members_.workers())
      rows.push_back({name, "restart the kubelet at each stage, if the cluster CA changes"});
    if (members_.can_take_backup()) rows.push_back({members_.survey.leader, "take a backup"});
    return rows;
  }

  std::string question() const {
    return std::string(options_.compromised
                           ? "The old keys stop working at once, and the API is down for a while.\n"
                           : "") +
           (options_.ignore_workloads ? ""
                                      : "Pods that hold an old CA bundle or token are evicted.\n") +
           "Your kubeconfig is updated; others that rely on a replaced CA stop working.\nGo ahead?";
  }

  std::string closing_words(bool backed_up) const {
    if (options_.rollback) return "the rotation is rolled back";
    return "the rotation is complete; older backups contain the old keys" +
           (backed_up ? std::string(", and a new one was taken")
                      : ", so take a new one: " + members_.file.command("etcd backup")) +
           (options_.compromised
                ? "\nreview RBAC, tokens, workloads and Secrets, which the old keys gave access to"
                : "");
  }

  Members::Names words(Members::Names more) const {
    more.insert(more.begin(), {"certs", "rotate-ca", "--yes", "--timeout=" + options_.timeout});
    return more;
  }

  Members::Names leader_words() const {
    auto all = words(options_.parts);
    if (options_.restart_workloads || !options_.ignore_workloads)
      all.emplace_back("--restart-workloads");
    if (options_.ignore_workloads) all.emplace_back("--ignore-workloads");
    if (options_.rollback) all.emplace_back("--rollback");
    return all;
  }

  void advance(const std::string& summary) { members_.run(leader_, summary, leader_words()); }

  /// The file waits in a directory that ends with the connection.
  void take_over(const std::string& name, const Secret& handover) {
    auto& remote = members_.fleet.at(name);
    const auto path = remote.call("spool").get<std::string>() + "/handover.json";
    remote.upload(MemoryBytes(handover.reveal()), path);
    members_.command(name, words({"--from=" + path}));
  }

  Secret handover(const char* file) {
    return Secret(members_.fleet.at(leader_).read(kHandoverFolder / file));
  }

  void follow(const Json& rotation) {
    const bool compromised = value_in(rotation, "/compromised") == true;
    const auto summary = "apply stage " + string_in(rotation, "/stage");
    const auto step = [&](const std::string& name) {
      if (!compromised || name == leader_) return void(members_.command(name, words({})));
      take_over(name,
                handover(members_.survey.machine(name).spec.control_plane ? "control-plane.json"
                                                                          : "worker.json"));
    };
    Members::Names workers;
    for (const auto& name : rotation.at("pending").get<Members::Names>()) {
      require_listed(name, members_);
      if (members_.survey.machine(name).spec.control_plane)
        members_.perform(name, summary, [&] { step(name); });
      else
        workers.push_back(name);
    }
    members_.perform_each(workers, summary, step);
  }

  /// With a new etcd CA the first control plane becomes healthy only once most others have it, too.
  void begin_compromised() {
    auto& first = members_.fleet.at(leader_);
    auto argv = leader_words();
    argv.insert(argv.begin(), {own_program(members_.facts(leader_)), "--progress=json"});
    argv.emplace_back("--compromised");
    first.begin_step("replace the CAs", argv);
    bool pending = false;
    members_.here.clock.await("the new keys", std::chrono::minutes(10),
                              [&]() -> std::optional<std::string> {
                                pending = first.run({"test", "-e", kPendingHandover}).exit == 0;
                                if (pending || first.call("step-running") == false)
                                  return std::nullopt;
                                return leader_ + " has not made them yet";
                              });
    const auto keys = handover("control-plane.json");
    members_.perform_each(pending ? members_.control_planes() : Members::Names{leader_},
                          "replace the CAs", [&](const std::string& name) {
                            name == leader_ ? first.end_step() : take_over(name, keys);
                          });
  }

  const RotateCaOptions& options_;
  Members& members_;
  std::string leader_;
};

}  // namespace

void renew_cluster_certificates(const std::vector<std::string>& arguments, Members& members) {
  auto words = arguments;
  words.insert(words.begin(), {"certs", "renew"});
  for (const auto& name : members.control_planes())
    members.run(name, "renew the certificates", words);
  members.refresh_kubeconfig();
  members.finish("every control plane is done; to see the dates: " +
                 members.file.command("certs check-expiration"));
}

/// Until most control planes are done, etcd has no leader, and those before have to run again.
void recover_certificates(Members& members) {
  const auto recover = [&](const std::string& name) {
    const auto result =
        members.run(name, "recover the certificates", {"certs", "recover", "--config=-"},
                    init_documents(members.file, members.survey.machine(name).spec));
    withdraw_printed_token(result, members.fleet.at(name));
    return value_in(result, "/quorum") != false;
  };
  Members::Names waiting;
  for (const auto& name : members.control_planes())
    if (!recover(name)) waiting.push_back(name);
  for (const auto& name : waiting)
    if (!recover(name))
      throw Error("etcd has no leader, although every control plane has new certificates",
                  members.file.command("doctor"));
  members.refresh_kubeconfig();
  recover_workers(members);
  members.finish("no certificate is expired any more");
}

void rotate_cluster_cas(const RotateCaOptions& options, Members& members) {
  ClusterRotation(options, members).run();
}

void change_cluster_encryption(const std::string& change, const std::string& provider,
                               Members& members) {
  Members::Names words{"encryption", change};
  if (!provider.empty()) words.push_back("--provider=" + provider);
  auto next = members.survey.leader;
  for (std::size_t round = 0; round < kMostRoundsEach * members.control_planes().size(); ++round) {
    const auto result = members.run(next, change + " the encryption", words);
    if (value_in(result, "/encryption/finished") == true) {
      members.take_backup();
      return members.finish(change == "disable" ? "all Secrets are stored unencrypted"
                                                : "all Secrets are encrypted with the current key");
    }
    next = string_in(result, "/encryption/nodes/0");
    require_listed(next, members);
  }
  refuse_no_progress(members.file.command("encryption status"));
}

}  // namespace kcluster
