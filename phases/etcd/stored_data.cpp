#include "phases/etcd/stored_data.h"

#include "plan/encryption.h"
#include "snapshot/resources.h"
#include "snapshot/stored_object.h"
#include "snapshot/verify.h"

namespace kcluster {

StoredData read_stored_data(const FileBytes& database) {
  StoredData data;
  const auto visit = [&](std::string_view key, std::string_view head) {
    const auto prefix = resource_prefix(key);
    if (prefix.empty()) return;
    auto form = form_of(head);
    std::erase_if(form, [](char c) { return c < ' ' || c > '~'; });  // it is shown and noted
    if ((!form.empty() || prefix.ends_with("/secrets/")) && data.forms.size() < most_resources)
      data.forms.insert(form);
    if (prefix.ends_with("/namespaces/") && key.substr(prefix.size()) == "kube-system")
      data.cluster = stored_uid(head);
  };
  Damages damages;
  const auto file = open_bolt(database, database.size() - digest_bytes(database.size()), damages);
  if (file) data.objects = count_resources(*file, visit).by_prefix;
  return data;
}

}  // namespace kcluster
