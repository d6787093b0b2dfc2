#pragma once
#include <functional>

#include "host/files.h"
#include "kube/access/access_list.h"
#include "kube/client.h"

namespace kcluster {

/// A control plane's copy of the list, as text.
struct AccessCopy {
  std::string where;  ///< for messages
  std::string text;   ///< "": it has none
  std::function<void(const std::string& text)> write = {};
};

AccessCopy own_access_copy(const Files& files);
/// The same, and it can be written.
AccessCopy writable_access_copy(Files& files);

/// The ConfigMap, merged with these copies.
AccessList read_access(const std::vector<AccessCopy>& copies, const Client& api);

/// Changes the merged list, and writes it to the copies first, so that no failure loses a
/// revocation. Then the ConfigMap and the bindings follow. A cluster without a list gets none for
/// nothing. Returns the list.
AccessList change_access(const std::vector<AccessCopy>& copies, Client& api, Time now,
                         const std::function<void(AccessList&)>& change);

}  // namespace kcluster
