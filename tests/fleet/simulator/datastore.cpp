#include "tests/fleet/simulator/datastore.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "kube/join_command.h"
#include "kubernetes/image_name.h"
#include "snapshot/verify.h"
#include "tests/fleet/simulator/site.h"
#include "tests/support/snapshot_maker.h"

namespace kcluster::simulated {
namespace {

constexpr std::string_view kSavedMark = "saved state #";

Path member_file(const Computer& computer, const char* name) {
  return Path(computer.pods.at("etcd").flag("data-dir")) / "member" / name;
}

/// The fields of Kubernetes' protobuf that a restore's plan reads.
std::string stored_value(const Json& object) {
  MessageWriter metadata, message;
  metadata.bytes(1, string_in(object, "/metadata/name"))
      .bytes(5, string_in(object, "/metadata/uid"));
  for (const auto& label : value_in(object, "/metadata/labels").items())
    metadata.bytes(
        11, MessageWriter().bytes(1, label.key()).bytes(2, string_in(label.value(), "")).text());
  message.bytes(1, metadata.text());
  for (const auto& entry : value_in(object, "/data").items())
    message.bytes(
        2, MessageWriter().bytes(1, entry.key()).bytes(2, string_in(entry.value(), "")).text());
  return std::string("k8s\0", 4) + MessageWriter().bytes(2, message.text()).text();
}

Datastore& datastore_of(const std::string& identity, Site& site) {
  return site.datastores.try_emplace(identity, site).first->second;
}

/// A database that no etcd has run on: a restore has built it.
std::string adopt_restored(Computer& computer) {
  const auto path = member_file(computer, "snap/db");
  const auto contents = examine_database(*computer.files->open(path)).contents;
  auto identity = fmt::format("restored {}", contents.members.at(0).id);
  if (computer.site.datastores.contains(identity)) return identity;
  auto& store = datastore_of(identity, computer.site);
  const auto bytes = computer.files->read(path).value();
  static_cast<StoredState&>(store) = computer.site.saved.at(
      std::stoul(bytes.substr(bytes.find(kSavedMark) + kSavedMark.size(), 9)));
  store.objects.revision = contents.revision;
  store.hashes[contents.revision] = contents.hash_kv;
  store.etcd.cluster.id = contents.members.at(0).id;
  store.etcd.cluster.members.clear();
  for (const auto& each : contents.members)
    store.etcd.cluster.members.push_back({each.id, each.name, each.peer_urls});
  return identity;
}

/// Clusters with the same members differ in their CAs.
std::string bootstrap(Computer& computer) {
  const auto& pod = computer.pods.at("etcd");
  auto identity = pod.flag("initial-cluster") + *computer.files->read(pod.flag("trusted-ca-file"));
  if (computer.site.datastores.contains(identity)) return identity;
  auto& store = datastore_of(identity, computer.site);
  auto& cluster = store.etcd.cluster;
  cluster.id = computer.site.datastores.size() << 8U;
  cluster.members.clear();
  for (const auto& entry : split(pod.flag("initial-cluster"), ',')) {
    const auto parts = split(entry, '=');
    cluster.members.push_back(
        {cluster.id + cluster.members.size() + 1, parts.at(0), {parts.at(1)}});
  }
  store.objects.revision = static_cast<std::int64_t>(cluster.id);  // so that UIDs differ
  store.objects.put("/api/v1/namespaces/kube-system", Json::object());
  store.objects.put("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication",
                    Json::object());
  return identity;
}

/// "" while no cluster has added it.
std::string cluster_to_join(Computer& computer, const std::string& peer_url) {
  for (auto& [identity, store] : computer.site.datastores)
    if (const auto* member = find_by_peer_url(store.etcd.cluster.members, peer_url);
        member != nullptr && member->client_urls.empty() && store.has_quorum())
      return identity;
  return {};
}

class EtcdClient : public Etcd {
 public:
  EtcdClient(Computer& from, Words endpoints) : from_(from), endpoints_(std::move(endpoints)) {}

  Words endpoints() const override { return endpoints_; }

  EtcdStatus status(const std::string& endpoint) const override {
    const auto server = at({endpoint});
    auto status = server->status(server.url());
    const auto tag = image_tag(server.computer.pods.at("etcd").container.image);
    status.version = tag.substr(0, tag.find('-'));
    status.db_size += server.computer.etcd_free_bytes;
    return status;
  }

  EtcdHash hash_kv(const std::string& endpoint, std::int64_t revision) const override {
    const auto server = at({endpoint});
    const auto wanted = revision == 0 ? server->cluster.revision : revision;
    constexpr std::int64_t kNeverCompacted = -1;  // its database files record no compaction
    return {server.computer.datastore->hashes[wanted], wanted, kNeverCompacted};
  }

  SnapshotEnd snapshot(const std::string& endpoint, const Sink& sink) const override {
    const auto server = at({endpoint});
    const auto database = server.computer.datastore->save();
    sink({database, database.size(), database.size()});
    return {database.size(), sha256(database), server->cluster.storage_version};
  }

  std::int64_t watch(std::int64_t from, std::int64_t to, const TakeEvent& take) const override {
    return any()->watch(from, to, take);
  }

  std::vector<EtcdMember> remove(std::uint64_t id) override {
    const auto server = any();
    auto members = server->remove(id);
    if (!server.computer.datastore->has_quorum())
      from_.site.incidents.emplace_back("etcd lost its quorum when a member was removed");
    return members;
  }

  std::int64_t revision(const std::string& endpoint) const override {
    const auto server = at({endpoint});
    server->alarms();  // it needs a leader, too
    return server->cluster.revision;
  }

  std::vector<EtcdMember> members(Reading reading) const override {
    return any()->members(reading);
  }
  std::vector<EtcdAlarm> alarms() const override { return any()->alarms(); }
  std::int64_t count(const std::string& prefix) const override {
    return any().published().count(prefix);
  }
  EtcdKeys keys(const EtcdKeyRange& range) const override { return any().published().keys(range); }
  EtcdHeads heads(const EtcdKeyRange& range, std::size_t bytes) const override {
    return any().published().heads(range, bytes);
  }
  Added add_member(const Words& urls, Role role) override { return any()->add_member(urls, role); }
  std::vector<EtcdMember> promote(std::uint64_t id) override { return any()->promote(id); }
  std::vector<EtcdMember> update_peer_urls(std::uint64_t id, const Words& urls) override {
    return any()->update_peer_urls(id, urls);
  }
  void move_leader(std::uint64_t to) override { any()->move_leader(to); }
  void defragment(const std::string& endpoint) override {
    at({endpoint}).computer.etcd_free_bytes = 0;
  }
  void compact(std::int64_t revision) override { any()->compact(revision); }
  void disarm(const EtcdAlarm& alarm) override { any()->disarm(alarm); }
  std::string downgrade(Downgrade action, const std::string& target) override {
    return any()->downgrade(action, target);
  }

 private:
  /// A running member, with the site locked.
  struct Server {
    std::unique_lock<std::recursive_mutex> held;
    Computer& computer;

    MemoryEtcd* operator->() const { return &computer.datastore->etcd; }
    MemoryEtcd& published() const {
      return computer.datastore->publish(), computer.datastore->etcd;
    }
    std::string url() const { return computer.pods.at("etcd").flag("advertise-client-urls"); }
  };

  Server at(const Words& endpoints) const {
    std::unique_lock held(from_.site.mutex);
    from_.site.reconcile_control_planes();
    for (const auto& endpoint : endpoints) {
      auto* computer = from_.site.addressed(endpoint, from_);
      if (computer == nullptr || !computer->serving("etcd") || !computer->datastore) continue;
      auto& store = *computer->datastore;
      store.has_quorum();
      if (!store.includes(*computer)) continue;
      store.etcd.cluster.revision = store.objects.revision;
      return {std::move(held), *computer};
    }
    throw Silence("etcd at " + join(endpoints, ", ") + ": connection refused");
  }
  Server any() const { return at(endpoints_); }

  Computer& from_;
  Words endpoints_;
};

}  // namespace

std::set<std::uint64_t> Datastore::connected_members() const {
  std::map<std::string, std::set<std::uint64_t>> by_ca{{}};
  for (const auto* each : site_.control_planes)
    if (each->datastore == this && each->serving("etcd"))
      for (const auto& pin : each->etcd_cas) by_ca[pin].insert(each->member);
  return std::ranges::max_element(by_ca, {}, [](const auto& each) { return each.second.size(); })
      ->second;
}

bool Datastore::has_quorum() {
  auto& cluster = etcd.cluster;
  cluster.silent.clear();
  const auto connected = connected_members();
  std::vector<std::uint64_t> voting;
  for (const auto& member : cluster.members) {
    const bool runs = connected.contains(member.id);
    if (!runs) cluster.silent.insert(member.id);
    if (runs && !member.learner) voting.push_back(member.id);
  }
  if (2 * std::ssize(voting) <= std::ranges::count(cluster.members, false, &EtcdMember::learner))
    cluster.leader = 0;
  else if (std::ranges::count(voting, cluster.leader) == 0)
    cluster.leader = voting.front();
  return cluster.leader != 0;
}

bool Datastore::includes(const Computer& computer) const {
  return find_by_id(etcd.cluster.members, computer.member) != nullptr &&
         !etcd.cluster.silent.contains(computer.member);
}

void Datastore::save_to_disk(Computer& computer) {
  if (computer.files->look(member_file(computer, "identity")))
    computer.files->write(member_file(computer, "snap/db"), save(), {0600});
}

void Datastore::stop_member(Computer& computer, bool by_kcluster) {
  const bool had_quorum = has_quorum();
  save_to_disk(computer);
  computer.datastore = nullptr;
  if (!had_quorum || has_quorum()) return;
  if (by_kcluster && std::ranges::count(etcd.cluster.members, false, &EtcdMember::learner) > 2)
    site_.incidents.push_back("etcd lost its quorum when it was stopped on " + computer.name);
  for (auto* each : site_.control_planes)
    if (each->datastore == this) save_to_disk(*each);
}

void Datastore::publish() {
  auto& cluster = etcd.cluster;
  cluster.keys.clear();
  for (const auto& entry : objects.by_key) cluster.keys.insert(entry.first);
  cluster.values.clear();
  for (const auto& [key, form] : secret_forms) cluster.values[key] = form + "data";
}

std::string Datastore::save() {
  const auto revision = ++objects.revision;  // the mark is a write, too
  std::vector<BoltEntry> entries{
      put_entry("/mark", fmt::format("{}{};", kSavedMark, site_.saved.size()), revision)};
  for (const auto& [key, object] : objects.by_key)
    entries.push_back(put_entry(
        key, secret_forms.contains(key) ? secret_forms[key] + "data" : stored_value(*object),
        revision, std::ssize(entries)));
  auto buckets = etcd_buckets(entries);
  buckets["members"].clear();
  auto members = etcd.cluster.members;
  std::ranges::sort(members, {}, [](const EtcdMember& each) { return member_id_text(each.id); });
  for (const auto& each : members) {
    const Json stored{{"id", each.id}, {"peerURLs", each.peer_urls}, {"name", each.name}};
    buckets["members"].push_back({member_id_text(each.id), stored.dump(), 0});
  }
  site_.saved.push_back(*this);
  auto database = make_database(buckets);
  hashes[revision] = examine_database(MemoryBytes(database)).contents.hash_kv;
  return database;
}

void start_etcd(Computer& computer) {
  const auto& pod = computer.pods.at("etcd");
  const auto peer_url = pod.flag("initial-advertise-peer-urls");
  const bool has_data = computer.files->look(member_file(computer, "snap/db")).has_value();
  auto identity = computer.files->read(member_file(computer, "identity")).value_or("");
  if (identity.empty())
    identity = has_data ? adopt_restored(computer)
               : pod.flag("initial-cluster-state") == "existing"
                   ? cluster_to_join(computer, peer_url)
                   : bootstrap(computer);
  if (identity.empty()) return;
  auto& store = computer.site.datastores.at(identity);
  auto& members = store.etcd.cluster.members;
  const auto member = std::ranges::find(members, Words{peer_url}, &EtcdMember::peer_urls);
  if (member == members.end() || (!has_data && !member->client_urls.empty())) return;
  member->name = pod.flag("name");
  member->client_urls = {pod.flag("advertise-client-urls")};
  computer.datastore = &store;
  computer.member = member->id;
  computer.etcd_cas = pins_of(computer.files->read(pod.flag("trusted-ca-file")).value(), "its CA");
  computer.files->write(member_file(computer, "identity"), identity, {0600});
  if (!has_data) computer.files->write(member_file(computer, "snap/db"), store.save(), {0600});
}

std::shared_ptr<Etcd> open_etcd(Computer& from, const EtcdAccess& access) {
  return std::make_shared<EtcdClient>(from, access.endpoints);
}

}  // namespace kcluster::simulated
