#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "config/machines_reader.h"
#include "config/syntax.h"

namespace kcluster {
namespace {

bool is_user_name(const std::string& name) {
  constexpr std::size_t kLongest = 40;  // a certificate's common name has room for no more
  return !name.empty() && name.size() <= kLongest && !name.starts_with('-') &&
         lower(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-@") == name.npos;
}

class UsersDecoder : MachinesReader {
 public:
  using MachinesReader::MachinesReader;

  void decode() {
    for (const auto& pointer : items_of("/users")) {
      const auto name = at(pointer + "/name");
      if (!is_user_name(name))
        invalid(pointer + "/name", "name", "use up to 40 letters, digits, '.', '_', '-' and '@'");
      if (!file_.users.emplace(name, grant(pointer)).second)
        faults_.error(yaml_, pointer + "/name", name + " is listed twice",
                      "give each user one role, with all its namespaces");
    }
  }

 private:
  UserGrant grant(const std::string& pointer) {
    UserGrant found{at(pointer + "/role"), texts_at(pointer + "/namespaces")};
    if (found.role.empty() || found.role.find_first_of("/% ") != std::string::npos)
      invalid(pointer + "/role", "role",
              "use view, edit, admin, cluster-admin or another ClusterRole");
    auto& spaces = found.namespaces;
    // A list that somebody has emptied must not widen the role to the whole cluster.
    if (!std::ranges::all_of(spaces, is_dns_label) ||
        (spaces.empty() && value_in(yaml_.root, pointer).contains("namespaces")))
      faults_.error(yaml_, pointer + "/namespaces", "is not a list of namespaces",
                    "name at least one; without this key, the role holds in the whole cluster");
    std::ranges::sort(spaces);
    spaces.erase(std::unique(spaces.begin(), spaces.end()), spaces.end());
    return found;
  }
};

}  // namespace

void decode_users(const YamlDocument& yaml, MachinesFile& file, Faults& faults) {
  UsersDecoder(yaml, file, faults).decode();
}

}  // namespace kcluster
