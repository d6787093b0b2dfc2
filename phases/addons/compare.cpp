#include "phases/addons/compare.h"

#include <algorithm>
#include <array>

#include "base/json_in.h"
#include "kube/managed_fields.h"
#include "kube/server_side.h"
#include "plan/machines/addons.h"

namespace kcluster {
namespace {

constexpr const char* kEntries = "/metadata/managedFields";
constexpr const char* kRevision = "/metadata/resourceVersion";

bool is_same_entry(const Json& one, const Json& other) {
  return std::ranges::all_of(
      std::array{"/manager", "/operation", "/subresource", "/apiVersion"},
      [&](const char* key) { return value_in(one, key) == value_in(other, key); });
}

FieldSet fields_where(const Json& object, const std::function<bool(const Json&)>& test) {
  FieldSet fields;
  for (const auto& entry : list_in(object, kEntries))
    if (test(entry)) fields.merge(owned_fields(entry));
  return fields;
}

class Comparer {
 public:
  Comparer(const FieldRules& rules, AddonCluster& cluster) : rules_(rules), cluster_(cluster) {}

  std::vector<Comparison> compare(const std::vector<Json>& objects) {
    auto live = cluster_.read_all(objects);
    std::vector<Request> requests;
    for (const auto& object : objects) requests.push_back(dry_run_of(object));
    const auto responses = cluster_.leader().send_to_api(requests);
    std::vector<Comparison> all;
    for (std::size_t i = 0; i < objects.size(); ++i) {
      auto& one = all.emplace_back(Comparison{objects[i], std::move(live[i])});
      take_dry_run(responses[i], one);
      if (one.live.is_null() || one.result.is_null()) continue;
      if (one.live != one.result) {
        if (is_torn(one)) ask_again(one);
        settle_conflicts(one);
      }
      if (rules_.is_predecessor && !one.result.is_null()) drop_inherited_fields(one);
    }
    return all;
  }

 private:
  Request dry_run_of(const Json& object) {
    auto request = apply_request(cluster_.path_of(object).value(), object, rules_.manager);
    request.path += "&dryRun=All";
    return request;
  }

  static void take_dry_run(const Response& dry_run, Comparison& one) {
    one.result = dry_run.ok() ? require_json(dry_run.body, "the API server's response") : Json();
    one.refusal = dry_run.ok() ? Response() : readable_refusal(dry_run, one.wanted);
  }

  /// Whether somebody wrote the object between the two requests.
  static bool is_torn(const Comparison& one) {
    return !one.result.is_null() &&
           value_in(one.live, kRevision) != value_in(one.result, kRevision);
  }

  void ask_again(Comparison& one) {
    constexpr int kTries = 5;
    const std::vector<Request> requests{{"GET", cluster_.path_of(one.wanted).value()},
                                        dry_run_of(one.wanted)};
    for (int tries = 0; tries == 0 || (tries < kTries && is_torn(one)); ++tries) {
      const auto responses = cluster_.leader().send_to_api(requests);
      one.live = cluster_.object_in(responses[0], requests[0].path);
      take_dry_run(responses[1], one);
    }
  }

  bool is_own(const Json& entry) const {
    return string_in(entry, "/manager") == rules_.manager &&
           string_in(entry, "/operation") == "Apply";
  }

  bool is_left_to(const std::string& manager, const Json& object) const {
    const auto policy = rules_.conflicts(object);
    return (policy == Conflicts::leave && is_controller(manager)) ||
           (policy != Conflicts::take && manager == "kube-controller-manager");
  }

  /// The dry run is forced, so a conflict shows as a field that has changed hands.
  void settle_conflicts(Comparison& one) {
    const auto own = fields_where(one.result, [this](const Json& each) { return is_own(each); });
    for (const auto& entry : list_in(one.live, kEntries)) {
      const auto manager = string_in(entry, "/manager");
      if (manager == rules_.manager) continue;
      const auto still = fields_where(one.result, std::bind_front(is_same_entry, entry));
      for (const auto& field : owned_fields(entry)) {
        if (still.contains(field) || !own.contains(field)) continue;
        const auto given = is_left_to(manager, one.wanted) ? erase_field(one.wanted, field)
                                                           : std::optional<Json>();
        auto& fields = (given ? one.left : one.taken)[manager];
        // An empty value, such as `caBundle: ""`, is only there for the controller to fill in.
        if (!given || !(given->empty() || *given == Json(""))) fields.push_back(field_name(field));
      }
    }
    if (!one.left.empty()) ask_again(one);
  }

  bool was_in_last_version(const Json& object, const FieldPath& field) const {
    if (!rules_.last_version) return true;
    auto last = rules_.last_version(object);
    return erase_field(last, field).has_value();
  }

  /// The real run hands the fields over first, which a dry run cannot. So they are taken out here,
  /// and the server fills in their defaults. If it refuses the outcome, the manifest is only a
  /// patch for the object, and nothing is inherited.
  void drop_inherited_fields(Comparison& one) {
    const auto inherited = fields_where(one.result, rules_.is_predecessor);
    if (inherited.empty()) return;
    const auto own = fields_where(one.result, [this](const Json& each) { return is_own(each); });
    const auto others = fields_where(one.result, std::not_fn(rules_.is_predecessor));
    auto reduced = one.result;
    for (const auto& field : inherited)
      if (!others.contains(field) &&
          !reaches_into(field.back().starts_with("k:") ? own : others, field) &&
          was_in_last_version(one.wanted, field))
        erase_field(reduced, field);
    if (without_bookkeeping(reduced) != without_bookkeeping(one.result)) {
      // A patch, since a PUT would conflict with every update of the status.
      const auto edits = Json::diff(without_bookkeeping(one.live), without_bookkeeping(reduced));
      const Request patch{"PATCH", cluster_.path_of(one.wanted).value() + "?dryRun=All",
                          edits.dump(), "application/json-patch+json"};
      const auto response = cluster_.leader().send_to_api({patch}).front();
      if (!response.ok()) return;
      one.result = require_json(response.body, "the API server's response");
    }
    one.inherits = true;
  }

  const FieldRules& rules_;
  AddonCluster& cluster_;
};

}  // namespace

bool Comparison::differs() const {
  return live != result && without_bookkeeping(live) != without_bookkeeping(result);
}

std::string Comparison::refusal_message() const {
  auto message = string_in(parse_json(refusal.body), "/message");
  if (!message.empty()) return message;
  return refusal.status == 0 ? refusal.body : "HTTP status " + std::to_string(refusal.status);
}

std::vector<Comparison> compare_with_cluster(const std::vector<Json>& objects,
                                             const FieldRules& rules, AddonCluster& cluster) {
  return Comparer(rules, cluster).compare(objects);
}

/// The server validates an object before it finds that the name is taken.
bool can_be_created(const Json& object, AddonCluster& cluster) {
  constexpr int kAlreadyExists = 409;
  auto path = cluster.path_of(object).value();
  path.erase(path.rfind('/'));
  const Request create{"POST", path + "?dryRun=All", object.dump()};
  const auto response = cluster.leader().send_to_api({create}).front();
  return response.ok() || response.status == kAlreadyExists;
}

}  // namespace kcluster
